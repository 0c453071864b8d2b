// Package peers is the RPC between nodes about conferences and their callers. Each file has both ends of one subject, such as:
//
//	client.go, serve.go     a caller whose conference is on another node
//	mixing.go               roster updates and media links between the nodes that mix one conference
//	conferences.go          API commands to conferences; running.go lists them while the database is unavailable
//	recordings*.go          reads and replicates recordings
//
// Nodes of two releases talk during an upgrade: golden files freeze all messages.
// [Codes] lists the errors that keep their identity across RPC, so that errors.Is gives the same result at both ends.
package peers
