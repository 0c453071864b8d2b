// Package addresses chooses the address that a node advertises to a peer. A node may have one address of each family,
// and a NAT in front of it that maps them to public ones. It may also have service addresses, which move between nodes.
package addresses
