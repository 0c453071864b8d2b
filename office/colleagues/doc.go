// Package colleagues gives the softphone page (package web/softphone) the users of its own customer.
//
// The page sends an OPTIONS request that accepts a JSON document (RFC 3261 section 11.2). So the call rules, the digest authentication
// and the lockouts of phones apply, and it works without the database.
package colleagues
