// Package conference runs the conferences of which this node is the focus (RFC 4353). It also mixes all of the node's callers,
// including those whose focus is another node.
//
// A [Host] holds the node's conferences. Host.Admit reserves a [Seat] for a caller, and opens the conference for the first one.
// Seat.Enter attaches the caller's audio. When the last seat is freed the conference ends, and leaves no goroutine, timer or mixer
// behind. A [Policy] describes how stored rooms, ad-hoc conferences and two-party bridges differ.
//
// Package roster makes the decisions, and returns them as events. A [Conference] queues the events in order for the store, which
// one writer per node updates. If that writer falls behind, commands block but audio does not. The conference then passes the
// events to its [Branch], which sets what each caller hears and plays announcements. Every node with callers in the conference
// has a branch.
//
// The main files are:
//
//	host.go, conference.go, seat.go   Host, Conference and Seat
//	policy.go                         the differences between the kinds of conference
//	branch.go, caller.go              audio and DTMF of this node's callers
//	remote.go                         remote participants, and the media links that carry their audio
//	elsewhere.go                      this node's callers in conferences with another focus
//	succession.go                     a branch that follows its callers through a move or failover
//	follower.go                       roster updates to the other nodes that mix callers
//	pair.go                           two-party bridges; lostbridge.go ends those whose party has gone in an outage
//	promotion.go                      a bridge that becomes a conference
//	alone.go                          releases a last participant who does not answer
//	leaving.go                        moving a conference to another node
//	overtime.go                       extending a scheduled conference, and finding one that runs outside its schedule
//	epochs.go                         fencing: an ended epoch is never reopened
//	recent.go                         buffering another node's recording, for failover
//
// # In-call keys
//
// A room maps keys to the actions of store.KeyActions. A key is one to three DTMF digits, such as *6. It acts as soon as it is
// complete, so a key with another one as its prefix, as *10 has *1, could never be pressed; store.ValidateNewKeys refuses it.
// docs/contributor/recipes.md says how to add an action.
//
// # Locks
//
// The lock order is Host, Conference, Branch, then the locks of package mixer. No lock is held while waiting for the store.
package conference
