// Package calllink signs and verifies the links with which an anonymous visitor's browser calls one access number or one SIP user.
//
// A link has a JSON Web Token (RFC 7519) that names its target. Links are not stored, so they work without the database. Each has the
// version of its customer's links, and raising that version revokes them all.
package calllink
