// Package turn creates temporary credentials for TURN servers (RFC 8656), which relay the audio of browsers that cannot use UDP.
//
// The servers share a secret with the nodes. They verify a password by that secret and by the expiry time in the user name,
// as coturn does with use-auth-secret. Only a browser that has been admitted to a room gets credentials.
package turn
