// Package textlog replicates the recent short texts of a conference, such as its chat, in memory only.
//
// The focus has a [Log], to which the author's node posts each message. Every node with readers polls it with [Log.After], and
// merges the result into a Log of its own, which the readers poll in turn. When the conference gets a new focus, the nodes merge
// their logs into the new one. Messages have unique ids, so every step may be repeated.
//
// [Signals] take the same way, but last for seconds and never go to a new focus. They carry private messages and reactions.
//
// The package does no I/O, and does not decide who may write or read.
package textlog
