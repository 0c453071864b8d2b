// Package admin is the harness's client of the REST API. Starting the CLI for each request would take CPU time from the nodes whose
// audio a run measures.
//
// It shares no types with the product, and a request has only the fields that its sender names. So it works with older releases too.
// [Unsupported] recognizes their answer to a feature that they lack.
package admin
