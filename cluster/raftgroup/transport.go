package raftgroup

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// resendInterval is between two attempts to send log entries to a server that does not answer.
const resendInterval = 500 * time.Millisecond

// transport hides the failures of replication from Raft, whose pause after them doubles up to 10 s and cannot be configured. A node
// that restarts would wait that long for the log, and meanwhile be given conferences that it cannot host. Heartbeats still fail.
type transport struct {
	*raft.NetworkTransport
	ctx        context.Context
	idle       *idleGate
	leadership *leadership
	raft       atomic.Pointer[raft.Raft]
}

// The pre-vote extension is silently off when the transport lacks it.
var _ raft.WithPreVote = (*transport)(nil)

// AppendEntries implements [raft.Transport].
func (t *transport) AppendEntries(id raft.ServerID, to raft.ServerAddress, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	send := func() error {
		err := t.NetworkTransport.AppendEntries(id, to, req, resp)
		t.idle.exchanged(id, req, err == nil && resp.Success)
		return err
	}
	if isHeartbeat := req.PrevLogEntry == 0 && len(req.Entries) == 0; isHeartbeat {
		return send()
	}
	// A former leader must not wait: its heartbeats go on until this request returns.
	if leader, tenure, _ := t.leadership.now(); leader == raft.ServerID(req.ID) {
		t.idle.wait(t.ctx, tenure, id, req)
	}
	return resend(t.ctx, send, func() bool { return t.replicatesTo(id, to, req.Term) })
}

// replicatesTo reports whether this node is still the leader of a term, and a server is still in the group at an address.
func (t *transport) replicatesTo(id raft.ServerID, at raft.ServerAddress, term uint64) bool {
	r := t.raft.Load()
	if r == nil || r.State() != raft.Leader || r.CurrentTerm() != term {
		return false
	}
	config := r.GetConfiguration()
	return config.Error() == nil &&
		slices.ContainsFunc(config.Configuration().Servers, func(s raft.Server) bool { return s.ID == id && s.Address == at })
}

// resend repeats a request for as long as it fails and is wanted.
func resend(ctx context.Context, send func() error, wanted func() bool) error {
	err := send()
	for n := 1; err != nil && wanted() && pacing.Sleep(ctx, pacing.Real, pacing.Backoff(resendInterval/50, resendInterval, n)); n++ {
		err = send()
	}
	return err
}
