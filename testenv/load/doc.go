// Package load puts many callers on a running node, and measures the audio that they receive.
//
// It costs little beside the node on the same machine. One socket has the signalling of all callers, and one their
// audio. Each call has an address of its own on loopback, which tells the callers apart. Packets are sent and received
// in batches, spread over the 20 ms of a frame. The kernel notes when a packet arrives (SO_TIMESTAMPNS), so a late
// reader does not look like a late node.
//
// A caller dials, and sends its room's access code as telephone events (RFC 4733). Then it speaks a tone of its own
// without a pause, which is the worst case for a mixer, or keeps silent. For each caller, lost packets are counted, and
// how late each packet is. The audio that some callers receive is written to files, and checked when all have left
// (load/codecs, load/judge).
//
//	load.go      the load's configuration; the simple run: all join, stay, and leave
//	crowd.go     the callers of a run, and the goroutines that serve them
//	seats.go     each caller's room, codec, and whether it speaks
//	churn.go     callers come and go; flood.go short calls at a fixed rate
//	fill.go      as many callers as the node admits, and carries
//	phone.go     their signalling; call.go its messages
//	audio.go     their RTP: sockets and batches; stream.go one caller's, spool.go what it hears
//	addresses.go an address for each, at one socket; unpolled.go keeps that from the poller
//	window.go    the measurements of one time window
//	attendance.go, hear.go   when each caller was present, and the listeners' audio
//	target.go    the node; api.go its API, figures.go its metrics,
//	             recordings.go its recordings, demo.go its setup for `conclave run`
//	commands.go  a customer application beside the callers
//	bare.go      what a bare loop costs on this machine
//	other.go     the same callers on another mixer (load/janus)
//
// Package load/compare runs the same loads on two builds, and load/benchmarks those of BENCHMARKS.md.
package load
