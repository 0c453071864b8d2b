// Package joinlink makes and checks the signed links by which somebody joins a room in a browser, without an access code.
//
// A link has a JSON Web Token (RFC 7519) with role, name and end. Nothing is stored, so it works without the database. Its key is made
// of a secret of the cluster and of the room's code for the role: who changes that code takes back all its links.
package joinlink
