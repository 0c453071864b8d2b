// Package socket is a WebSocket (RFC 6455) to or from a program: whole messages in and out, within bounds of size and time.
// It answers pings, and finds a peer that has gone without a word.
package socket
