// Package lamps is the event package "dialog" (RFC 4235), which desk phones use for their busy lamps (BLF). A lamp shows a colleague, a
// park slot, or the subscriber's own do not disturb.
//
// The state comes from the activity board, so nothing is stored. It crosses sites in replication/officesync/dialogs.go.
//
// Many phones read only the first dialog of a document, and keep a lamp lit if a document has none. So each document has the full state
// and exactly one dialog, whose id never changes: the party's most urgent call, or a terminated one.
//
// Only a call that can be picked up, a ringing or a parked one, has its SIP identifiers and its remote party. Colleagues see that a user
// talks, but not to whom.
package lamps
