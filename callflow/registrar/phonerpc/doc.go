// Package phonerpc is the RPC about phones: it replicates and looks up registrations, and rings a phone at the node that has it.
package phonerpc
