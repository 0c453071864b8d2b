// Package password has the policy for portal passwords, hashes them with bcrypt, and verifies them.
//
// Verification is slow by design. A [Verifier] checks one password at a time and pauses in between, so that anonymous requests cannot take
// CPU time from calls.
package password
