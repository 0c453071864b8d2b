// Package tcp opens connections, over a network that a simulation can replace, and copes with paths that silently drop packets.
//
// [IsStuck] detects TCP connections that are dead although neither end has closed them.
//
// A firewall that restarted, or failed over to its standby, may have lost the state of existing connections. It silently drops their
// packets, and lets new connections pass. TCP retransmits for a quarter of an hour, and the peer seems to be down. With IsStuck a caller
// can notice that within moments, close the connection, and retry on a new one.
//
// The peer's kernel acknowledges data, so a slow peer process does not make a connection look stuck.
package tcp
