// Package browser serves the calls of the join page (package api/join).
//
// The page calls a room by its id. A link or an access code in the INVITE replaces the password and the IVR (admission.go).
// After that it is an ordinary call, except that the page gets roster updates and sends commands by SIP INFO (page.go,
// roster.go), and reconnects by itself after a failover or a network change (reconnect.go).
//
// The visitor of a call link (package calllink) is only admitted here, and is then an ordinary outside caller (visitor.go).
package browser
