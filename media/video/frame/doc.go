// Package frame turns the RTP packets of a video stream into frames that a decoder accepts.
//
// An [Assembler] reorders packets and waits for retransmissions. After a loss that is not repaired it drops everything up to the next
// key frame, so the picture freezes but is never corrupt. It has no clock: its caller passes the time.
package frame
