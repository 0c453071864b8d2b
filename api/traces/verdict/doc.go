// Package verdict explains a call in sentences, for the person who answers a complaint. It is pure: the legs go in, as the reader
// may see them and in the order of their starts.
//
//	outcome.go   who ended the call, or why it was not connected
//	course.go    where it went: to a room, or past a user's phones
//	audio.go     whose audio was bad, or never arrived
//	notes.go     failed attempts, transfers, failovers and charges
//
// A sentence states only what the legs show. Audio that was not measured is called unknown.
package verdict
