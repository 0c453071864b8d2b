// Package wan emulates the network between sites, with fault injection. It is a router in user space: it takes IPv4
// packets from one device for each site, decides what happens to each, and passes it to the device of its destination.
//
// Each direction between two sites has an [Impairment]: delay, jitter, loss, duplication, reordering, a rate, and a
// size above which packets vanish. A direction can be cut, alone or with its opposite. All of this can also be set for
// one [Class] of packets, such as gossip or SIP, and changed while packets flow. A firewall in the way can lose its
// connection state (firewall.go).
//
// # Determinism
//
// decide.go is pure: a packet's time and size go in, and its outcome comes out. Each class of each direction has its own random numbers, a
// fixed count per packet. So with the same seed, the nth packet of a class in a direction has the same outcome, whatever the others do.
// Changing one parameter does not affect the decisions of the others.
//
// # Queues
//
// A direction with a rate drops packets that would wait longer than its Buffer. The packets in flight in a direction
// are bounded, too (inFlight). Both kinds of loss are counted. Packets of one direction keep their order, except those
// that reordering holds back.
//
// # Limits
//
// The router has no address, and sends no ICMP. Later fragments of a datagram have no ports, and are of class [Other];
// a cut class loses the first fragment, and so the datagram. IPv6 is dropped, and counted as unroutable.
package wan
