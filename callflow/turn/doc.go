// Package turn makes passwords for TURN servers, which pass on the audio of browsers that cannot send UDP (RFC 8656).
//
// The servers share a secret with the nodes, and check a password by it and by the end in its user name, as coturn does with
// use-auth-secret. Only a page that was let into a room is told one.
package turn
