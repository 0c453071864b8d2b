// Package websession lets a browser's session with the API stand in for a SIP password, so that the softphone needs no second sign-in.
//
// A ticket names the session, and travels in the digest user name. Its password derives from the nodes' shared key, so nothing is
// stored. A node checks with each request that the session still lasts, which needs no database: a person's session is in the replica,
// and a SIP user's lasts unless the office state has its sign-out.
package websession
