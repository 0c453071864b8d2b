// Package charging wires a node's billing: its leases, RADIUS, its heartbeat, and the recovery of its earlier runs.
package charging
