// Package api is a node's REST API: customers, accounts, rooms, conferences, call control, xDRs and cluster administration.
//
// All paths are under /api/v1. The OpenAPI document, /api/v1/openapi.json, is generated from the Go types that requests are
// validated against (package v1). Package client is the Go client. Each resource has a file here, and a type with its handlers and
// their dependencies. Authentication is in package auth, and spreadsheet import and export are in package sheets.
//
// # Adding an operation
//
//  1. Add the JSON types to package v1.
//  2. Call register (operation.go) in the resource's file, such as rooms.go, with the lowest [auth.Access] that may use it.
//     An account token gets 403 unless scopes.go lists the operation or its path, and so does a reseller for an operator's.
//     Members and receptionists get 403 unless employees.go lists it.
//  3. In the handler, pass the Scope of [auth.CallerOf] to every store call, so that other customers' objects are not found.
//     Elsewhere test it with [store.Scope.Covers]: it may be one account, or several customers.
//  4. Set asks if the operation can do something without the database, and wrap its queries in ask (database.go).
//     Any other operation fails at once while the database is unavailable.
//  5. If the operation changes a new store type, add that to picture (differences.go) for the audit trail.
//  6. If the handler uses only the methods of [store.Draft], make it a function of a draft (drafting.go), which saves round
//     trips to the database. An import runs these handlers for all its rows on one draft.
//  7. A refused PATCH changes nothing. Check all fields, and then write once: to the store, by [conference.AllOrNothing], or by an
//     officestate.Batch.
//
// The tests read the OpenAPI document and try every operation, including a new one, with each role and as another customer.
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
// # Conferences and live calls
//
// Conference commands go to the [Focus] of the hosting node. While the database is unavailable, the API queries all nodes for their
// conferences and participants (running.go). It also queries them for records that have not reached the database yet
// (unrecorded.go). Call control (livecalls.go) never needs the database.
//
// # Errors
//
// Every error is application/problem+json (RFC 9457), with a detail that gives the cause and the fix. problem.go maps the errors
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
package api
