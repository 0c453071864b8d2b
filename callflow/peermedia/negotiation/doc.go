// Package negotiation decides how one leg of a two-party call follows the media of the other. It is pure: events and the time go into
// a [Bridge], and effects come out. Each leg has its own.
//
// Each party publishes its roster.Media. Codecs (codecs.go) and the way back from a fax follow from those two states alone, so they
// need no message that could be lost. Only an offer of T.38 is a request, because its endpoint waits for the other's answer:
//
//	endpoint          its Bridge               the other Bridge          endpoint
//	   ── Offered ──►      ── Ask, Requested ──►      ── BeginFax ──►
//	   ◄── Respond ──      ◄── Replied, Return ──     ◄── Finished ──
//
// A leg that is left alone with T.38, as after a lost reply, returns to audio. If its endpoint refuses, it asks the other leg back to T.38.
package negotiation
