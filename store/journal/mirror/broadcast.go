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

// Broadcast sends lines to all other nodes, in order. Create it with OpenBroadcast, and call Run. It is safe for concurrent use.
type Broadcast struct {
	transport    Transport
	backlog      *Backlog
	logger       hclog.Logger
	shareTimeout time.Duration
	wake         chan struct{}
	uncopied     atomic.Uint64

	mu       sync.Mutex
	lanes    map[string]*lane
	last     uint64
	progress chan struct{} // closed and replaced after each attempt
}

// lane is the queue for one node.
type lane struct {
	Peer
	queue        []item
	bytes        int
	busy, failed bool
	listed       bool // among the transport's peers
	// abandoned is set once a line has expired while the node was not listed. It may have been removed, so no more lines are added.
	abandoned bool
}

type item struct {
	number uint64
	at     time.Time
	lines  []byte
}

func (l *lane) has(number uint64) bool { return len(l.queue) == 0 || l.queue[0].number > number }

func (l *lane) push(it item) {
	l.queue, l.bytes = append(l.queue, it), l.bytes+len(it.lines)
	for l.bytes > maxBacklog && len(l.queue) > 1 {
		l.pop()
	}
}

func (l *lane) pop() {
	l.bytes -= len(l.queue[0].lines)
	l.queue[0] = item{}
	l.queue = l.queue[1:]
}

// OpenBroadcast returns a Broadcast that sends over t, beginning with the backlog of earlier runs. A damaged backlog does not keep the
// node from starting, because its journal has the same records.
func OpenBroadcast(t Transport, backlog *Backlog, logger hclog.Logger) *Broadcast {
	b := &Broadcast{transport: t, backlog: backlog, logger: logger, shareTimeout: shareTimeout, wake: make(chan struct{}, 1),
		lanes: map[string]*lane{}, progress: make(chan struct{})}
	err := backlog.load(func(it item, nodes []string) {
		b.last = it.number
		for _, node := range nodes {
			b.laneOf(node).push(it)
		}
	})
	if err != nil {
		logger.Warn("cannot read some changes that wait for absent nodes", "dir", backlog.Dir, "error", err)
	}
	b.follow(nil)
	b.pruneBacklog()
	return b
}

// Uncopied counts the calls of Share that no other node had answered in time.
func (b *Broadcast) Uncopied() uint64 { return b.uncopied.Load() }

// Share returns when the reachable nodes have the lines, or after a bounded wait. It names the nodes that will get them later.
func (b *Broadcast) Share(ctx context.Context, lines []byte) (unreached []string) {
	it, lanes := b.enqueue(lines)
	defer b.saveUnsent(it)
	wait := b.shareTimeout + time.Duration(len(lines)/pieceSize)*timeoutPerPiece
	// The change is committed, even if its client has gone.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*wait)
	defer cancel()
	forAll := time.NewTimer(wait)
	defer forAll.Stop()
	for late := false; ; {
		s := b.spread(it.number, lanes)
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

// enqueue adds lines to the lanes, and returns those of the peers.
func (b *Broadcast) enqueue(lines []byte) (it item, lanes []*lane) {
	peers := b.transport.Peers()
	b.mu.Lock()
	defer b.mu.Unlock()
	b.follow(peers)
	b.last++
	it = item{b.last, time.Now(), lines}
	for _, l := range b.lanes {
		if !l.abandoned {
			l.push(it)
		}
		if l.listed {
			lanes = append(lanes, l)
		}
	}
	pacing.Wake(b.wake)
	return it, lanes
}

// saveUnsent puts an item into the backlog if a node lacks it.
func (b *Broadcast) saveUnsent(it item) {
	var nodes []string
	b.mu.Lock()
	for node, l := range b.lanes {
		if !l.has(it.number) {
			nodes = append(nodes, node)
		}
	}
	b.mu.Unlock()
	if len(nodes) == 0 {
		return
	}
	if err := b.backlog.save(it, nodes); err != nil {
		b.logger.Warn("cannot save a change for absent nodes; they miss it if this node restarts", "nodes", nodes, "error", err)
	}
}

// pruneBacklog removes the items that no lane has any more.
func (b *Broadcast) pruneBacklog() {
	b.mu.Lock()
	oldest := b.last + 1
	for _, l := range b.lanes {
		if len(l.queue) > 0 {
			oldest = min(oldest, l.queue[0].number)
		}
	}
	b.mu.Unlock()
	b.backlog.prune(oldest)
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

// follow drops expired lines, gives each peer a lane, and lets those that have failed try again. Other lanes stay while they have lines,
// because after a restart gossip does not know the absent nodes. The lock is held.
func (b *Broadcast) follow(peers []Peer) {
	for _, l := range b.lanes {
		l.listed, l.Reachable = false, false
		for len(l.queue) > 0 && b.backlog.expired(l.queue[0]) {
			l.pop()
			l.abandoned = true
		}
	}
	for _, p := range peers {
		l := b.laneOf(p.Node)
		l.Peer, l.listed, l.failed, l.abandoned = p, true, false, false
	}
	maps.DeleteFunc(b.lanes, func(_ string, l *lane) bool { return !l.listed && len(l.queue) == 0 })
}

func (b *Broadcast) laneOf(node string) *lane {
	if b.lanes[node] == nil {
		b.lanes[node] = new(lane)
	}
	return b.lanes[node]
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
			b.pruneBacklog()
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
