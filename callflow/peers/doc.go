// Package peers is the RPC between nodes about calls and conferences. Each file has both ends of one subject:
//
//	client.go, serve.go     a caller whose conference is on another node: callflow.Foci and sites.Peers
//	mixing.go               roster updates and media links between the nodes that mix one conference
//	conferences.go          API commands to conferences; running.go lists them while the database is unavailable
//	qualities.go            media quality of live calls
//	failover.go             hands calls, and SIP requests for them, to another node of the site; scout.go finds one that reaches a trunk
//	losses.go               the calls that a stopping node has ended
//	witness.go              tells when a failed node was last heard
//	registrations.go        replicates SIP registrations, and rings phones that are registered elsewhere
//	lockouts.go             shares counts of wrong access codes and passwords
//	counts.go               counts the calls that have a limit
//	events.go               the event stream
//	recordings*.go          reads and replicates recordings
//
// Nodes of two releases talk during an upgrade: golden files freeze all messages.
// [Codes] lists the errors that keep their identity across RPC, so that errors.Is gives the same result at both ends.
package peers
