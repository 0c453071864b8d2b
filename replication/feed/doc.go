// Package feed lets other nodes follow the changes of a table by long polling.
//
// A [Log] remembers only which keys have changed, and in which order; the values stay in the table. A reader that is new, or has
// fallen too far behind, gets all keys from the beginning. So a reader needs no retries and no acknowledgements, and the writer keeps
// nothing for it.
package feed
