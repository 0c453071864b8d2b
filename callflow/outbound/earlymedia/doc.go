// Package earlymedia carries a callee's audio before the answer to the party who waits for it in a two-party call (RFC 3960).
//
//	callee ──RTP──► leg ──► stream ──┬── queue ───────► mixer of this node ─────► the waiting party
//	                                 └── media link ──► mixer of another node ──►
//
// The audio takes the place of the ringback tone, which returns a second after it has stopped. The path is one-way, and bypasses the
// roster: nobody is answered, charged or recorded because of it. Only DTMF goes the other way (focus.Service.PressEarly).
//
// A stream offers itself to the nodes that know the room, and each names the others. It repeats the offer, so it follows a party
// who moves to another node.
package earlymedia
