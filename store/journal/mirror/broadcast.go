package mirror

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

const (
	// maxBacklog is how many bytes wait for one node. Beyond it the oldest are dropped; other nodes have them.
	maxBacklog = 64 << 20
	// shareTimeout is how long Share waits for all reachable nodes. For the first copy it waits twice as long.
	shareTimeout = time.Second
	// timeoutPerPiece is added for large changes.
	timeoutPerPiece = 500 * time.Millisecond
)

// Broadcast sends lines to all other nodes, in order. Create it with NewBroadcast, and call Run. It is safe for concurrent use.
type Broadcast struct {
	transport    Transport
	logger       hclog.Logger
	shareTimeout time.Duration
	wake         chan struct{}
	uncopied     atomic.Uint64

	mu       sync.Mutex
	lanes    map[string]*lane
	last     uint64
	progress chan struct{} // closed and replaced after each attempt
}

// lane is the backlog for one node.
type lane struct {
	Peer
	queue        []item
	bytes        int
	busy, failed bool
}

type item struct {
	number uint64
	lines  []byte
}

func (l *lane) has(number uint64) bool { return len(l.queue) == 0 || l.queue[0].number > number }

func (l *lane) pop() {
	l.bytes -= len(l.queue[0].lines)
	l.queue[0] = item{}
	l.queue = l.queue[1:]
}

// NewBroadcast returns a Broadcast that sends over t.
func NewBroadcast(t Transport, logger hclog.Logger) *Broadcast {
	return &Broadcast{transport: t, logger: logger, shareTimeout: shareTimeout, wake: make(chan struct{}, 1), progress: make(chan struct{})}
}

// Uncopied counts the calls of Share that no other node had answered in time.
func (b *Broadcast) Uncopied() uint64 { return b.uncopied.Load() }

// Share returns when the reachable nodes have the lines, or after a bounded wait. It names the nodes that will get them later.
func (b *Broadcast) Share(ctx context.Context, lines []byte) (unreached []string) {
	number, lanes := b.enqueue(lines)
	wait := b.shareTimeout + time.Duration(len(lines)/pieceSize)*timeoutPerPiece
	// The change is committed, even if its client has gone.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*wait)
	defer cancel()
	forAll := time.NewTimer(wait)
	defer forAll.Stop()
	for late := false; ; {
		s := b.spread(number, lanes)
		if !s.expected || late && s.safe || ctx.Err() != nil {
			if len(lanes) > 0 && len(s.lacking) == len(lanes) {
				b.uncopied.Add(1)
				b.logger.Warn("a change or payment has no copy on another node yet", "unreached", s.lacking)
			}
			return s.lacking
		}
		select {
		case <-s.progress:
		case <-forAll.C:
			late = true
		case <-ctx.Done():
		}
	}
}

func (b *Broadcast) enqueue(lines []byte) (number uint64, lanes []*lane) {
	peers := b.transport.Peers()
	b.mu.Lock()
	defer b.mu.Unlock()
	b.follow(peers)
	b.last++
	for _, l := range b.lanes {
		l.queue, l.bytes = append(l.queue, item{b.last, lines}), l.bytes+len(lines)
		for l.bytes > maxBacklog && len(l.queue) > 1 {
			l.pop()
		}
	}
	pacing.Wake(b.wake)
	return b.last, slices.Collect(maps.Values(b.lanes))
}

// spread is the replication progress of some lines.
type spread struct {
	lacking  []string
	expected bool // a node that lacks them may still answer
	safe     bool // a node has them, of another site unless none is expected
	progress <-chan struct{}
}

func (b *Broadcast) spread(number uint64, lanes []*lane) spread {
	b.mu.Lock()
	defer b.mu.Unlock()
	s := spread{progress: b.progress}
	var copied, remoteCopied, remoteExpected bool
	for _, l := range lanes {
		if l.has(number) {
			copied, remoteCopied = true, remoteCopied || l.Remote
			continue
		}
		s.lacking = append(s.lacking, l.Node)
		if l.Reachable && !l.failed {
			s.expected, remoteExpected = true, remoteExpected || l.Remote
		}
	}
	slices.Sort(s.lacking)
	s.safe = remoteCopied || copied && !remoteExpected
	return s
}

// follow gives each peer a lane, and lets those that have failed try again. The lock is held.
func (b *Broadcast) follow(peers []Peer) {
	lanes := make(map[string]*lane, len(peers))
	for _, p := range peers {
		l := b.lanes[p.Node]
		if l == nil {
			l = new(lane)
		}
		l.Peer, l.failed, lanes[p.Node] = p, false, l
	}
	b.lanes = lanes
}

// Run sends until ctx is done.
func (b *Broadcast) Run(ctx context.Context) error {
	var sending sync.WaitGroup
	defer sending.Wait()
	tick := pacing.Aligned(pacing.Real).NewTicker(interval)
	defer tick.Stop()
	for {
		select {
		case <-b.wake:
		case <-tick.Chan():
			peers := b.transport.Peers()
			b.mu.Lock()
			b.follow(peers)
			b.mu.Unlock()
		case <-ctx.Done():
			return nil
		}
		b.launch(ctx, &sending)
	}
}

func (b *Broadcast) launch(ctx context.Context, sending *sync.WaitGroup) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, l := range b.lanes {
		if l.busy || l.failed || !l.Reachable || len(l.queue) == 0 {
			continue
		}
		to, lines, last := l.Place, slices.Clip(l.queue[0].lines), l.queue[0].number
		for _, next := range l.queue[1:] {
			if len(lines)+len(next.lines) > pieceSize {
				break
			}
			lines, last = append(lines, next.lines...), next.number
		}
		l.busy = true
		sending.Go(func() { b.finish(l, last, b.send(ctx, to, lines)) })
	}
}

func (b *Broadcast) send(ctx context.Context, to store.Place, lines []byte) error {
	for offset := 0; offset < len(lines); offset += pieceSize {
		ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
		err := b.transport.Share(ctx, to, Piece{offset, len(lines), lines[offset:min(offset+pieceSize, len(lines))]})
		cancel()
		if err != nil {
			b.logger.Debug("copying changes to a node failed; retrying", "node", to.Node, "error", err)
			return err
		}
	}
	return nil
}

func (b *Broadcast) finish(l *lane, last uint64, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for err == nil && !l.has(last) {
		l.pop()
	}
	l.busy, l.failed = false, err != nil
	close(b.progress)
	b.progress = make(chan struct{})
	pacing.Wake(b.wake)
}

// Inbox puts the pieces of other nodes' broadcasts together. It is safe for concurrent use.
type Inbox struct {
	// Receive returns when whole lines are on the disk.
	Receive func(lines []byte) error

	mu      sync.Mutex
	partial map[string][]byte // by sender
}

// Take accepts a piece.
func (in *Inbox) Take(from string, p Piece) error {
	lines, err := in.add(from, p)
	if lines == nil {
		return err
	}
	return in.Receive(lines)
}

func (in *Inbox) add(from string, p Piece) (whole []byte, err error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	lines := in.partial[from]
	delete(in.partial, from)
	if p.Offset < 0 || p.Offset > len(lines) || p.Total > maxBacklog {
		return nil, fmt.Errorf("got the bytes from %d of %d, and have %d", p.Offset, p.Total, len(lines))
	}
	if lines = append(lines[:p.Offset], p.Data...); len(lines) >= p.Total {
		return lines, nil
	}
	if in.partial == nil {
		in.partial = map[string][]byte{}
	}
	in.partial[from] = lines
	return nil, nil
}
