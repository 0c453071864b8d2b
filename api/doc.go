// Package api is the REST interface of a node: customers, accounts, rooms, conferences, calls,
// usage records and all else that people and programs may see or change.
//
// Everything is under /api/v1. The OpenAPI document /api/v1/openapi.json is made from the same Go
// types that requests are checked against (package v1). Package client is the other end.
//
// # Adding an operation
//
//  1. Add the JSON types to package v1.
//  2. Call register (operation.go) in the file of the resource, such as rooms.go, with the least
//     role that may use the operation.
//  3. Set asks if the operation can do something without the database. The handler then asks it by ask
//     (database.go). Any other operation fails at once while the database does not answer.
//  4. If the store changes a new type for it, add that to picture (differences.go), for the audit trail.
//  5. In the handler, take the [store.Scope] of the caller from the context, and pass it to every
//     call of the store. So what belongs to another customer is not found.
//  6. If the handler uses only what [store.Draft] has, register it as drafted (drafting.go): it then takes fewer round
//     trips to the database. Imports run the same handlers for all their lines on one draft.
//
// The tests read the OpenAPI document, and try each operation as every role and as another
// customer: also a new one.
//
// # Who may do what
//
// One middleware (access.go) finds out who asks, and refuses. No handler decides that. Without
// tokens, as in conclave dev, only programs on this machine get in. A request with a foreign Host
// or Origin is refused, because it comes from a web page in a browser here.
//
// limits.go and body.go bound what a request costs before anybody knows who asks: the length of
// its URL, the time for its body, and its size. The body must be JSON in UTF-8 that has each name
// once. An upload waits for its customer's turn (turns.go) before it is read, and is parsed in a child process (file.go).
//
// # Conferences
//
// Commands to conferences go through the Focus of the node that hosts them. While the database does not
// answer, all nodes are asked which conferences they host, and who is in (running.go; peers.Everywhere).
// They are also asked for what has not reached the database yet (unrecorded.go).
//
// # Errors
//
// Every error is application/problem+json (RFC 9457). Its detail says what is wrong, why, and the
// fix. problem.go says which error of the store becomes which status. An unforeseen error is
// logged, and the caller gets "internal error" only.
//
// # Audit trail and logs
//
// Each request that changes something, or is refused, has an entry in the audit trail ([store.Trail]).
// Where the store makes the change, it enters it in the same transaction; everything else goes through
// the journal, before the answer (order.go). refusals.go bounds what those who are refused can write.
//
// Each request that may change something also leaves one line "audit" in the log, at info: who, what,
// which, and the outcome. Other requests leave a line at debug. No entry and no log has a secret, a
// password or an access code.
package api
