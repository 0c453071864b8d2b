// Package turn creates temporary credentials for TURN servers (RFC 8656), which relay the media of browsers that cannot use UDP.
// Only a browser that has been admitted gets credentials.
//
// The operator's servers share a secret with the nodes. They verify a password by that secret and by the expiry time in the user name,
// as coturn does with use-auth-secret. The nodes' own server (package relay) does the same with the keys of links.
package turn
