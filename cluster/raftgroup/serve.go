package raftgroup

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/conclave-voice/conclave/cluster/registry"
)

// Serve handles a request that another node's group has forwarded. It never forwards it further: a node that is not the leader says
// so in its response. It returns an error only for a malformed request.
func (g *Group) Serve(ctx context.Context, data []byte) ([]byte, error) {
	req, err := decodeMessage[kind](data)
	if err != nil {
		return nil, err
	}
	if req.is == kindReached {
		return done(encodeIndex(g.raft.LastIndex())).encode(), nil
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(g.ctx, cancel)()
	if req.is == kindReaches {
		return g.reaches(ctx, strings.Split(string(req.body), "\n")).encode(), nil
	}
	leader, tenure, _ := g.leadership.now()
	if leader != g.self {
		return answer{is: statusNotLeader}.encode(), nil
	}
	defer context.AfterFunc(tenure, cancel)()
	return g.lead(ctx, req).encode(), nil
}

// lead answers a request as the leader.
func (g *Group) lead(ctx context.Context, req request) answer {
	switch req.is {
	case kindPropose:
		return g.apply(ctx, req.body)
	case kindSync:
		index, err := g.syncs.wait(ctx)
		if err != nil {
			return because(statusNotLeader, err)
		}
		return done(encodeIndex(index))
	case kindHas:
		return g.has(raft.ServerID(req.body))
	}
	return because(statusFailed, fmt.Errorf("request of kind %d, which this node's version does not know", req.is))
}

// apply puts a command into the log and waits for its result.
func (g *Group) apply(ctx context.Context, command []byte) answer {
	if _, err := registry.DecodeCommand(command); err != nil {
		return because(statusFailed, err)
	}
	enqueue := g.cfg.Timing.RequestTimeout
	if deadline, ok := ctx.Deadline(); ok {
		enqueue = max(time.Until(deadline), time.Millisecond) // 0 would be no limit
	}
	answered := make(chan answer, 1)
	if err := g.start(func() { answered <- outcomeOf(g.raft.Apply(command, enqueue)) }); err != nil {
		return because(statusNotLeader, err)
	}
	select {
	case a := <-answered:
		return a
	case <-ctx.Done():
		return because(statusUnknown, ctx.Err())
	}
}

// outcomeOf waits for a future. After ErrLeadershipLost and most other errors, the entry's outcome is unknown.
func outcomeOf(future raft.ApplyFuture) answer {
	err := future.Error()
	if err == nil {
		o := future.Response().(outcome)
		if o.err != nil {
			return because(statusFailed, o.err)
		}
		return done(o.result.Encode())
	}
	for _, certain := range []error{raft.ErrNotLeader, raft.ErrEnqueueTimeout, raft.ErrLeadershipTransferInProgress} {
		if errors.Is(err, certain) {
			return because(statusNotLeader, err)
		}
	}
	return because(statusUnknown, err)
}

// has answers whether a server is a member, as far as this leader knows.
func (g *Group) has(id raft.ServerID) answer {
	if hasServer(g.raft.GetConfiguration().Configuration().Servers, id) {
		return done([]byte{1})
	}
	return done([]byte{0})
}

func encodeIndex(index uint64) []byte { return binary.AppendUvarint(nil, index) }

func decodeIndex(b []byte) (uint64, error) {
	index, n := binary.Uvarint(b)
	if n <= 0 {
		return 0, fmt.Errorf("reading a log index: %d bytes are too short", len(b))
	}
	return index, nil
}
