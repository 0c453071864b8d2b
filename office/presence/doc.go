// Package presence is the presence agent (RFC 3856) and the event state compositor (RFC 3903).
//
// A user's presence is not stored. Every node composes it from state that it has in memory: registrations at all sites, live calls
// (package activity), do not disturb, and the documents that the user's phones have published. So any node can answer, also in a site
// that is cut off.
//
// Work that must be done once is left to the site's oldest node, called its leader here: noticing expired registrations, and emitting
// events. A new leader compares all state first, so a change during a failover is late but not lost.
//
//	presence.go        the statuses, and how they are composed
//	service.go         reads the sources, and follows their changes
//	registrations.go   the sites at which each user is registered
//	publish.go         PUBLISH
//	pidf.go            reads and writes PIDF documents
//	package.go         the event package for SUBSCRIBE
//	announcer.go       the event presence.changed
package presence
