// Package conference runs the conferences of one node, of which it is the focus (RFC 4353), and mixes the node's callers,
// also those who are in conferences at other nodes.
//
// A [Host] has the node's conferences. Host.Admit reserves a [Seat] for a caller, and opens the
// conference if the caller is the first. Seat.Enter connects the caller's audio. When the last
// seat is free the conference ends, and leaves no goroutine, timer or mixer behind.
//
// Package roster decides, and returns events. A [Conference] stores them, in order. One writer per node
// does that. When it falls behind, commands wait, and audio does not. Then it tells the events to its
// [Branch], which has the callers' audio: it sets what each caller hears, and plays announcements. Each node with callers
// of the conference has such a branch.
//
//	host.go, conference.go, seat.go   the first three of these types
//	branch.go, caller.go              what callers of this node hear, and what they press
//	far.go                            callers of other nodes, and how they are heard
//	elsewhere.go                      callers of this node in conferences at others
//	succession.go                     a branch that follows its callers to the next conference
//	follower.go                       other nodes that mix callers of a conference of this one
//	keypad.go, keys.go                keys that callers press
//	callout.go                        a number that a moderator keys in, to have it called
//	pair.go                           two telephones that are connected
//	program.go                        programs that hear a conference, and speak in it
//	command.go                        what callers and the API may want of a conference
//	announce.go                       what callers hear about others
//	leaving.go                        a conference that goes on at another node
//	epochs.go                         conferences that have ended are not opened again
//	record.go                         recordings
//	recent.go                         recordings of other nodes, to go on with when those are lost
//	history.go                        events as the store keeps them
//	speakers.go                       who is talking just now
//	running.go                        what this node tells others of its conferences
//	failure.go                        a conference in which the program has panicked
//
// # Adding a key
//
// A room maps keys to actions. A key has one to three characters, such as *6. *0 to *9, **, *#, ## and
// #1 to #3 have an action by default; #0 and #4 to #9 are free. A key acts as soon as it is complete, so that one that
// another begins, as *1 begins *10, cannot be pressed; no room is given such keys (store.ValidateNewKeys). A new
// action needs:
//
//  1. store/rooms.go: the action, and its key in DefaultKeys if it has one. Add it to the list of valid actions
//     in store/validate_rooms.go, too.
//  2. keys.go: what it does, in Seat.act, and its line in menu, the list that callers can hear.
//  3. media/prompt: the sentence for that list. media/prompt/README.md says how to add one.
//
// Then name the action in the documentation of rooms, in api/v1/rooms.go and
// docs/administration.md.
//
// # Locks
//
// The order is Host, Conference, Branch, then those of package mixer. No lock is held while the store is
// waited for.
package conference
