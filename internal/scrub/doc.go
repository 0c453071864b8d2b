// Package scrub removes the remains of deleted data from a node's files: free pages, old log entries, and files that were set aside.
//
// The manual promises that they are gone a day after the journal's retention. So a file format that keeps deleted bytes needs a
// [Part] in the node's [Schedule], which must remove them within three rounds.
package scrub
