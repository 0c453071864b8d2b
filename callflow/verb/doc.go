// Package verb reads what a program wants to happen in a call: a JSON array of verbs, as the open protocol of jambonz has them.
// It is pure.
//
//	verb.go    reads a list, and says what is wrong with it
//	verbs.go   each verb, with the properties that are acted on
//	values.go  properties that may be written in several ways
//
// # Adding a verb
//
//  1. verbs.go: its type with check, and its line in known.
//  2. Package program: what it does, in Session.perform.
//  3. Its line in docs/applications.md.
package verb
