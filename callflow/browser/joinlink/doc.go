// Package joinlink signs and verifies the links with which a browser joins a room without an access code.
//
// A link has a JSON Web Token (RFC 7519) with a role, a name and an expiry time. Nothing is stored, so links work without
// the database. The signing key is derived from a cluster secret and the room's access code for the role, so changing that
// code revokes all of its links.
//
// The link in an invitation carries the access code itself, which the invitation contains anyway. It stays in calendars for months,
// so it must neither expire nor depend on a secret that is rotated.
package joinlink
