// Package verb parses and validates the instructions of a customer application: a JSON array of verbs in the open jambonz
// protocol. It is pure.
//
//	verb.go    parses a list of verbs
//	verbs.go   each verb, with its supported properties
//	headers.go custom SIP headers
//	sip.go     alert and sip:request; dub.go has dub
//	speech.go  speech input and transcribe
//	values.go  property types that have several JSON forms
//	ignored.go finds the properties that have no effect
//
// # Adding a verb
//
//  1. In verbs.go, add its type with a check method, and an entry in known.
//  2. In package program, add its case to Session.perform, and a scenario to the tests.
//  3. Add it to the table in docs/integrator/applications.md.
//  4. Give it a door in e2e/tenants/doors_phones_test.go, which says who is heard and who pays.
package verb
