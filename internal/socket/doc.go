// Package socket is a WebSocket (RFC 6455) to or from a customer application. It reads and writes whole messages, with size
// limits and timeouts. It answers pings, and detects a dead peer.
package socket
