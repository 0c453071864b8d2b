// Package httpserver runs a node's HTTP servers within bounds, so that no client can lock others out.
//
// [Connections] limits unauthenticated connections by evicting the one that has been idle longest, and gives each customer
// a quota of keep-alive connections. [Recover] confines a panic to its request.
//
// Behind trusted proxies, [Server] gives each request the address and the scheme of its client (package forwarded).
//
// TURN can share the port of HTTPS. The first byte tells them apart, before TLS and again within it (turn.go).
package httpserver
