// Package lab runs several sites on one machine: each node is a real process in a network namespace of its own, with
// addresses of its own; the sites are joined by an emulated WAN with fault injection (package wan); PostgreSQL is
// reached over that same WAN; and callers live at any site (package caller).
//
//	site alpha 10.1.0.0/16                     site beta 10.2.0.0/16
//	┌───────────┐ ┌───────────┐                ┌───────────┐
//	│ alpha-1   │ │ alpha-2   │                │ beta-1    │    each box a namespace,
//	│ 10.1.0.1  │ │ 10.1.0.2  │                │ 10.2.0.1  │    eth0 with default route
//	└────┬──────┘ └────┬──────┘                └────┬──────┘
//	┌────┴─────────────┴─────────┐    wan    ┌──────┴────────────────┐
//	│ bridge "lan" 10.1.255.254  ├───────────┤ "lan" 10.2.255.254    │  the gateways
//	└────┬─────────────┬─────────┘   (TUN)   └──────┬────────────────┘
//	┌────┴───────┐ ┌───┴────────┐              ┌────┴───────┐
//	│ callers    │ │ database   │              │ callers    │
//	│ 10.1.0.201 │ │ 10.1.0.200 │              │ 10.2.0.201 │
//	└────────────┘ └────────────┘              └────────────┘
//
// Callers can also live in an [AccessNetwork] of any site or of the [Public] location, which is made on first use and needs nftables:
//
//	NAT     phones 192.168.S.2 ── 192.168.S.1 router 10.S.0.202
//	trunk   phones 10.S.0.203, with a firewall that allows two addresses
//	proxy   phones 10.S.0.205, whose SIP passes the proxy 10.S.0.204
//
// The [Database] may have a streaming replica at another site. Its primary can be killed, the replica promoted, and a
// backup restored.
//
// The caller says how nodes are started: a function returns the command line for each node in the [Plan]. [Cluster] has
// such functions for one cluster of all sites. Another process can control a running lab: [Serve] listens on a socket,
// which a [Client] finds by the lab's directory. conclave lab gives this to users, so neither this package nor those
// that it imports take a *testing.T.
//
// It needs root and TUN devices; [netns.Check] says what is missing. It changes nothing outside its own namespaces. The
// next lab that starts removes what a crash has left.
//
// # Goroutines
//
// The goroutines of the router, the phones and the proxies end with Close. Each process has one that waits for its exit.
package lab
