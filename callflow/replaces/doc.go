// Package replaces resolves a SIP user's INVITE with Replaces (RFC 3891), which a phone sends when a busy lamp's key is pressed.
//
// The header names a dialog of the activity board, so the call may be at any node. A ringing call makes the INVITE a pickup, and a
// parked one a retrieval. No other call can be replaced, and the calls of other customers do not exist for the user.
package replaces
