// Package park is the application that parks calls in a customer's slots, and retrieves them.
//
// A transfer to a slot reaches it through a hairpin. So the parked party stays in its bridge with its own charge, and the hairpin's
// outbound call takes the parker's seat. The inbound call is the slot: it plays the music, and has the parker and the deadline in its
// checkpoint.
//
//	parked party ══ bridge ══ outbound call ── hairpin ── inbound call (parked)
//
// No table lists the slots. Each parked call publishes itself on the activity board, which lights the lamp and tells where the call is.
// A retriever claims it at that node, which grants one claim at a time. The outbound call then begins a transfer, and the retriever
// joins the bridge as its target. The hairpin ends with that, and leaves an ordinary two-party call. If the retriever never arrives,
// the transfer fails and the call is still parked.
//
// A partition can fill a slot twice. The two calls share only the lamp, and are retrieved one after the other.
//
//	application.go   accepts the calls, and reserves a slot
//	parked.go        a parked call, and its claims
//	ringback.go      calls the parker back
//	retrieve.go      the call of a phone that dials a slot
//	cluster.go       the RPCs
package park
