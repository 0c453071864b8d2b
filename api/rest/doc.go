// Package rest has all that the operations of the API share: [Register], access control, limits, paging, errors and the audit trail.
//
// # Access control and limits
//
// One middleware (access.go) authenticates the request and checks the role; no handler does. An open API, as in conclave dev,
// admits local processes without a token. A request with a proxy's headers is not local. Behind trusted proxies, a request's RemoteAddr
// and TLS are those of its client (package forwarded).
//
// limits.go bounds the URL's length and the time for the body before authentication, and body.go bounds the body's size.
// A body must be JSON in UTF-8 without duplicate names. Each customer has a share of the node's requests (shares.go). An upload
// is queued (turns.go) before it is read, and is parsed in a child process (file.go).
//
// # Errors
//
// Every error is application/problem+json (RFC 9457), with a detail that gives the cause and the fix. Package backend maps the errors
// of other packages to statuses. An unexpected error is logged, and the client gets only "internal error".
//
// # Audit trail and logs
//
// Each request that changes something or is rejected gets an entry in the audit trail ([store.Trail]). For a change in the store,
// the entry is part of the same transaction; other entries are written to the journal before the response (auditedrequest.go).
// refusals.go rate-limits the entries of rejected requests.
//
// Each request other than GET is also logged at level info as "audit", with its operation, path, caller and status. GET requests are
// logged at level debug. No entry or log line contains a secret, a password or an access code.
package rest
