package system

import (
	"context"
	"database/sql"
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// System is a running cluster. Its methods may be called concurrently, except two that change the same node.
type System interface {
	// Sites are in order, with their nodes.
	Sites() []Site
	// Link sets the state of one direction between two places.
	Link(ctx context.Context, s wan.State) error

	// Kill ends a node as a crash does, and returns when it is dead.
	Kill(ctx context.Context, node string) error
	// Stop shuts a node down gracefully, and returns when it has ended.
	Stop(ctx context.Context, node string) error
	// Start starts a node that has ended, with its data or, with a new disk, without. It may
	// not be ready when Start returns.
	Start(ctx context.Context, node string, newDisk bool) error
	// Freeze pauses or resumes a node.
	Freeze(ctx context.Context, node string, on bool) error
	// Harm injects a machine or database fault, whose nodes are named individually. It returns an error if the system does not support the
	// fault.
	Harm(ctx context.Context, f scenario.Fault) (Mend, error)

	// Get reads a page of a node, such as /metrics. Cuts do not affect it.
	Get(ctx context.Context, node, path string) ([]byte, error)
	// Status returns the status of a GET with an API token. Cuts do not affect it.
	Status(ctx context.Context, node, path, token string) (int, error)
	// API returns the operator's client for a node.
	API(node string) admin.Client

	// Phone returns the options for a phone of a kind, at a site or at the public location.
	Phone(ctx context.Context, location string, kind endpoint.Kind) (caller.Options, error)
	// Callers is the network from which the nodes see a site's phones come.
	Callers(site string) netip.Prefix
	// Store returns a database connection that bypasses all cuts. It is nil for another conference server, to which Get, API and Logs do
	// not apply either.
	Store() *sql.DB
	// StrayWrites names the tables that have changed at a running old primary since it was superseded.
	StrayWrites(ctx context.Context) ([]string, error)
	// Rooms returns the rooms of another conference server. With Conclave, each run creates its own.
	Rooms() []Room
	// Logs are the warnings and errors that nodes have written since a time.
	Logs(ctx context.Context, since time.Time) ([]history.LogLine, error)

	// Close stops the processes that the system has started, and repairs its faults elsewhere.
	Close() error
}

// storeConnections is enough for all of a run's watchers, which poll at the same moments. For each one beyond the idle connections,
// PostgreSQL would start a process and plan the queries again.
const storeConnections = 8

// Site is a site, as callers and operators see it.
type Site struct {
	Name  string
	Nodes []Node
}

// Room is a room of another conference server.
type Room struct {
	Number string // to dial
	Code   string // then entered, followed by #; empty: none
	Node   string // where it is mixed
}

// Node is a node, and where it takes calls.
type Node struct {
	Name     string
	SIP      netip.AddrPort // for UDP: its service address, if it has one
	TCP, TLS netip.AddrPort // at its own address; only in a lab
}

// Target is the address that an endpoint of a kind dials.
func (n Node) Target(kind endpoint.Kind) netip.AddrPort {
	switch kind {
	case endpoint.TCP:
		return n.TCP
	case endpoint.TLS:
		return n.TLS
	}
	return n.SIP
}

// Reachable are the nodes that an endpoint of a kind can call. A trunk's firewall allows the first two.
func (s Site) Reachable(kind endpoint.Kind) []Node {
	if kind == endpoint.Trunk {
		return s.Nodes[:min(2, len(s.Nodes))]
	}
	return s.Nodes
}

// NodeAt returns the node that has an address, or whose service address it is. Any other address is returned as it is.
func NodeAt(sites []Site, address string) string {
	for _, site := range sites {
		for _, n := range site.Nodes {
			if n.SIP.Addr().String() == address || n.TCP.Addr().String() == address {
				return n.Name
			}
		}
	}
	return address
}
