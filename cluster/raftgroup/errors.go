package raftgroup

import "errors"

var (
	// ErrNoQuorum means that no leader with a quorum of the site's voters could be reached within Timing.RequestTimeout.
	ErrNoQuorum = errors.New("the site's Raft group has no quorum that this node can reach")
	// ErrUnknownOutcome means that the request was sent but got no response: it may have been applied, or may still be.
	ErrUnknownOutcome = errors.New("the request got no response and may have been applied")
	// ErrQueueFull means that dialogs change faster than the group can replicate them.
	ErrQueueFull = errors.New("the dialog replication queue is full")
	// ErrClosed means that the group was closed on this node.
	ErrClosed = errors.New("the Raft group was closed on this node")
)
