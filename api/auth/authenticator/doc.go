// Package authenticator implements two-factor authentication: TOTP codes (RFC 6238) from an authenticator app, and the
// one-time recovery codes that replace them when the phone is lost.
package authenticator
