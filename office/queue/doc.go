// Package queue is the application that keeps the callers of a customer's queues waiting, and offers them to agents.
//
// A call reaches it through a hairpin. So the caller stays in its bridge with its own charge, and the inbound call plays the music and
// has the caller's place in its checkpoint. An agent who answers replaces the hairpin, which leaves an ordinary two-party call.
//
//	caller ══ bridge ══ outbound call ── hairpin ── inbound call (waiting)
//
// Each node sees all callers (package queueing), and offers only its own. An idle agent belongs to the oldest caller who could use it
// and for whom no phone rings yet, in any of the customer's queues. If two nodes disagree for a moment, the node that rings the agent's
// phone admits one of them (package outbound).
//
//	application.go   accepts the calls
//	dispatcher.go    decides which callers get which agents
//	waiting.go       a waiting call
//	offer.go         rings agents for it
//	staffing.go      decides whether a queue is without agents
//	overflow.go      sends it to the fallback
//	menu.go          announces its position, and offers a callback
//	callback.go      rings agents for a caller who has hung up
package queue
