// Package callfailover wires up how calls leave a node of a cluster: its service addresses, the handovers of a drain and a stop, and
// the figures about what has become of calls.
package callfailover
