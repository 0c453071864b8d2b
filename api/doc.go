// Package api is the router of a node's REST API. Each subject has a package with its operations, such as accounts, rooms, office and
// recordings. They stand on package rest, which has the middlewares, and on package backend, which declares the node's services.
//
// All paths are under /api/v1. The OpenAPI document, /api/v1/openapi.json, is generated from the Go types that requests are
// validated against (package v1). Package client is the Go client.
//
// # Adding an operation
//
//  1. Add the JSON types to package v1.
//  2. Call [rest.Register] in the subject's package, with the lowest auth.Access that may use it.
//     An account token gets 403 unless rest/scopes.go lists the operation or its path, and so does a reseller for an operator's.
//     Members and receptionists get 403 unless rest/employees.go lists it.
//  3. In the handler, pass the Scope of auth.CallerOf to every store call, so that other customers' objects are not found.
//     Elsewhere test it with Scope.Covers: it may be one account, or several customers.
//  4. Set Asks if the operation can do something without the database, and wrap its queries in [backend.Query].
//     Any other operation fails at once while the database is unavailable.
//  5. If the operation changes a new store type, add that to [audit.Snapshot].
//  6. If the handler uses only the methods of store.Draft, make it a drafts.Handler, which saves round trips to the database.
//  7. If it configures something, give it a kind in package configfile, and wrap its effects outside the store in backend.AfterSave.
//  8. A refused PATCH changes nothing. Check all fields, and then write once: to the store, by conference.AllOrNothing, or by an
//     officestate.Batch.
//
// The tests in package apitest try every operation, including a new one, with each role and as another customer.
package api
