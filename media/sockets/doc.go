// Package sockets manages a node's RTP ports, which calls share.
//
// System calls are half of a caller's CPU cost. At a shared socket, one of them moves the packets of 64 callers. The
// sockets are non-blocking and unknown to the Go poller, so no packet causes a wake-up: the first call that looks for
// packets in a tick empties the socket, and leaves those of the others in their inboxes. Package demux assigns each
// packet to its call.
//
//	ports.go          the range of ports
//	placing.go        chooses the port for a call
//	pair.go           the sockets for RTP and RTCP, and their calls
//	endpoint.go       one call's use of a port
//	fax.go            its UDPTL
//	links.go          the endpoint of the media links from other nodes
//	video.go          ports that are taken out of the range for video; waiter_linux.go waits at them, videobatch_linux.go sends
//	inbox.go          the received packets of a call
//	reader_linux.go   receiving in batches
//	watcher_linux.go  finds the forwarded calls that have packets, between ticks
//	writer_linux.go   sending in batches
//	method.go         which system call sends fastest on this machine
//
// The lock of [Ports] comes before that of a pair, and that before a [Watcher]'s. Nothing else is locked under them.
package sockets
