// Package replaces resolves an INVITE with Replaces (RFC 3891). A PBX sends one to move its own leg to a new dialog (ownleg.go).
//
// A SIP user's phone sends one when a busy lamp's key is pressed. The header names a dialog of the activity board, so the call may be at
// any node. A ringing call makes the INVITE a pickup, and a parked one a retrieval. The user can replace no other call, and the calls of
// other customers do not exist for it.
package replaces
