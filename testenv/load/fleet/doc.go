// Package fleet simulates tens of thousands of desk phones on loopback. They register by UDP with digest authentication, retransmit,
// obey Retry-After, refresh their registrations, and answer calls with an echo.
//
// A public phone has an address of its own in 127.0.0.0/8. Phones behind NAT share an address with their office, and have a private one
// in their messages. Their NAT passes only packets from their registrar, and closes 30 s after the phone's last packet. Half of them
// keep it open by STUN (RFC 5626), and the others depend on a short registration.
package fleet
