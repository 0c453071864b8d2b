// Package control is cluster-wide call control: it finds active calls at any node, and sends commands to them.
//
// There is no directory of calls. A lookup tries this node first, and then queries all reachable nodes by RPC, so it needs
// neither the database nor other sites.
//
//	control.go  commands, as they travel between nodes
//	board.go    sends queries and commands to all nodes
//	rpc.go      the RPCs for that
//	joining.go  commands that involve two calls
//	lines.go    a switchboard's commands, and the other party of a call
//	queues.go   reads an account's queues (package queueing), and claims their callers
//	once.go     idempotency keys: a repeated command is executed once
package control
