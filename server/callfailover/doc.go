// Package callfailover wires up how calls leave a node of a cluster: its service addresses, its standby site, the handovers of a drain
// and a stop, and the figures about what has become of calls.
package callfailover
