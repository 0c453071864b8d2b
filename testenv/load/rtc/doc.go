// Package rtc is a minimal WebRTC transport for load tests: ICE toward a lite server on this machine, DTLS as the client, and SRTP.
//
// Its sockets are outside the Go poller and are read at intervals, with the kernel's arrival times. On loopback the sender of a packet
// pays for waking its receiver, which would be counted as the server's CPU time.
package rtc
