// Package peermedia passes changes of media from one leg of a two-party call to the other: it brings their codecs together, and relays
// T.38. Package negotiation decides, and this one acts.
//
// The parties learn each other's media from the roster, when they join. So a call whose legs agree causes no message of its own.
//
// The same holds for an ad-hoc conference while it has just two participants, as after a third party has left.
//
// Each end of a hairpin publishes the media of the party beyond it, so the two endpoints negotiate as if they shared a bridge. The
// hairpin then takes their codec. Its own legs never have T.38: offers and datagrams pass from end to end in memory.
//
//	service.go   finds the other party's leg, at any node
//	part.go      observes a call, and publishes its media
//	effects.go   requests and re-INVITEs
//	fax.go       the way of offers and datagrams through a leg
package peermedia
