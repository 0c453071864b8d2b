// Package stream handles one RTP stream of video. It is pure.
//
// A [Buffer] is the receiving end: it drops duplicates, finds the packets to ask for again (RFC 4585), and keeps recent ones for
// retransmission. It delays nothing. A [Splicer] is the sending end: it joins pieces of several streams into one that has no break.
package stream
