// Package video has the terms of video forwarding, and reads the little of VP8 and H.264 that forwarding needs. It is pure.
//
// Video is never decoded. Its path is separate from that of audio, with sockets and goroutines of its own:
//
//	webrtc      a browser's connection: SDP, ICE and DTLS-SRTP
//	phone       a SIP phone's ports, RTP and SRTP
//	sfu         the selective forwarding unit: rooms, their endpoints, and the links to other nodes
//	stream      one RTP stream: retransmission buffer, loss detection and renumbering (pure)
//	selection   the sources and layers that a receiver gets (pure)
//	bandwidth   congestion detection and bandwidth estimation (pure)
package video
