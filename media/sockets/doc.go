// Package sockets has the UDP ports of a node's audio, which calls share.
//
// System calls are half of what a caller costs. At a shared socket, one of them moves the packets of 64 callers. The sockets are
// non-blocking and unknown to the Go poller, so no packet causes a wake-up: the first call that looks for packets in a tick
// empties the socket, and leaves those of the others in their inboxes. Package demux says whose each packet is.
//
//	ports.go          the range of ports
//	placing.go        which of them a call gets
//	pair.go           the sockets for RTP and RTCP, and who is at them
//	endpoint.go       one call's place there
//	links.go          the place of other nodes' voices
//	inbox.go          what has come for a call
//	reader_linux.go   receiving in batches
//	writer_linux.go   sending in batches
//	method.go         which system call sends fastest on this machine
//
// The lock of [Ports] comes before that of a pair. Nothing else is locked under them.
package sockets
