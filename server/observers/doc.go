// Package observers wires the external systems that see a node's calls: an OpenTelemetry collector, and a SIP capture server.
package observers
