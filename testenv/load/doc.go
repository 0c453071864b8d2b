// Package load puts many callers on a running node, and measures what they hear.
//
// It costs little beside the node on the same machine. One socket has the signalling of all
// callers, and one their audio. Each call has an address of its own on loopback, which tells
// the callers apart. Packets are sent and received in batches, spread over the 20 ms of a frame.
// The kernel notes when a packet arrives (SO_TIMESTAMPNS), so a late reader does not look like a
// late node.
//
// A caller dials, and keys its room's access code by telephone events (RFC 4733). Then it speaks
// a tone of its own without a pause, which is the worst case for a mixer, or keeps silent. For
// each caller, lost packets are counted, and how late each packet is. What some callers hear is
// written to files, and judged when all have left (load/codecs, load/judge).
//
//	load.go      what to put on a node; the simple run: all come, stay, and go
//	crowd.go     the callers of a run, and the goroutines that serve them
//	seats.go     who sits where, speaks or not, in which codec
//	churn.go     callers come and go
//	phone.go     their signalling; call.go its messages
//	audio.go     their RTP: sockets and batches; stream.go one caller's, spool.go what it hears
//	addresses.go an address for each, at one socket; unpolled.go keeps that from the poller
//	window.go    what is measured from one moment to another
//	attendance.go, hear.go   who was there when, and what listeners heard of it
//	target.go    the node; api.go questions to it, figures.go what it says of itself,
//	             recordings.go its recordings
//	commands.go  a customer's program beside the callers
//	bare.go      what a bare loop costs on this machine
//	other.go     the same callers on another mixer (load/janus)
package load
