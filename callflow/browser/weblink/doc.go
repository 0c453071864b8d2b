// Package weblink signs and verifies the links that admit a browser.
//
// With a [Join] link a browser joins a room without an access code. It has a JSON Web Token (RFC 7519) with a role, a name and an expiry
// time. Nothing is stored, so links work without the database. The signing key is derived from a cluster secret and the room's access
// code for the role, so changing that code revokes all of its links.
//
// The link in an invitation carries the access code itself, which the invitation contains anyway. It stays in calendars for months, so it
// must neither expire nor depend on a secret that is rotated.
//
// With a [Call] link an anonymous visitor's browser calls one access number or one SIP user. It has a JSON Web Token (RFC 7519) that
// names its target. Links are not stored, so they work without the database. Each has the version of its customer's links, and raising
// that version revokes them all.
package weblink
