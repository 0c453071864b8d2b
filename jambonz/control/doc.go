// Package control is cluster-wide call control: it finds active calls at any node, and sends commands to them.
//
// There is no directory of calls. A lookup tries this node first, and then queries all reachable nodes by RPC, so it needs
// neither the database nor other sites.
//
// The main files are:
//
//	control.go  commands, as they travel between nodes
//	board.go    sends queries and commands to all nodes
//	joining.go  commands that involve two calls
//	once.go     idempotency keys: a repeated command is executed once
//	first.go    picks one of several calls that would all report the same event
package control
