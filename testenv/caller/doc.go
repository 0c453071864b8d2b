// Package caller is a lightweight SIP user agent for tests with many callers. It dials, enters a code by DTMF, sends a
// unique tone, and records which tones it hears, when, and when it hears nothing.
//
// A [Phone] has one socket for SIP and any number of calls. Each call has a socket for RTP, like phones behind one
// provider. A function that is passed in opens the sockets, so a Phone can live in any network namespace.
//
// sipgo parses and prints the messages. The transactions do what a UAC over UDP must do by RFC 3261: they retransmit
// requests until there is a response, and keep responses for retransmitted requests. Like a strict phone, it checks its
// address, its tags and the CSeq. It accepts in-dialog requests from any address, because the dialog may fail over to
// another node. It follows Record-Route, and can use an outbound proxy. Audio is G.711, and DTMF is sent as
// telephone events. [Habits] vary the offer, the payload types and the session timer.
//
// With TCP or TLS a phone opens connections and never listens, as if it were behind a NAT. A call outlives its
// connection: its requests may arrive on any other one, and the phone connects again when it has something to send.
//
// # Desk phones
//
// [Phone.Register] gives the phone a [Line] of a SIP user, which also takes calls and has busy lamps and a message lamp:
//
//	ann, err := phone.Register(ctx, caller.Account{Server: node, User: "ann", Password: "secret", Tone: 620})
//	lamp, err := ann.Subscribe(ctx, caller.DialogEvent, "*701")
//	call, err := ann.Ringing(ctx)
//	err = call.Answer(ctx)
//	err = call.Transfer(ctx, "*701")
//	err = lamp.Await(ctx, caller.Lit)
//
// Unless its account has Reconnect or Refresh, a line never refreshes its registration or a subscription by itself, so whatever works after a
// failover is the cluster's doing. [Phone.Gateway] takes calls without a registration.
//
// # Queues
//
// At most four responses to a request are queued; more are dropped. A [Timeline] keeps its last 20,000 entries of each
// kind, and a [Subscription] as many NOTIFYs, and a [Line] as many messages.
// At most 16 incoming calls wait for [Line.Ringing]; further ones get 486. A connection with 1,024 unsent messages is closed.
package caller
