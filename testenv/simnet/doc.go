// Package simnet is a network in memory, for tests that run many nodes under the fake time of testing/synctest. It delays, cuts and
// counts their traffic.
//
// Hosts have IPv4 addresses, and those of one /16 form a site. Links have no loss and no limit of bandwidth. The counts include the IP,
// TCP and UDP headers of packets with data, but no bare acknowledgements.
package simnet
