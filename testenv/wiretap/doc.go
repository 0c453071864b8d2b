// Package wiretap counts or captures the UDP packets that arrive at ports of this machine's loopback. So a
// test sees from outside which way media goes. It listens by a raw socket, and needs root.
package wiretap
