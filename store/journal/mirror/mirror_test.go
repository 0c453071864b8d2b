package mirror

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal"
	"github.com/conclave-voice/conclave/store/losses"
)

// peer is another node, and the database as that node sees it.
type peer struct {
	Peer
	delay time.Duration
	down  bool
	inbox Inbox
	lines []byte
	vault *Vault

	state     journal.State
	watermark time.Time
	charged   []store.ParticipantID
	periods   []losses.Copy
	abandoned bool
	lasted    map[store.ParticipantID]time.Duration // of the open stays that it has settled
}

// network reaches the peers. Tests change them while the other goroutines wait (synctest.Wait).
type network struct {
	mu    sync.Mutex
	peers []*peer
}

func newNetwork(t *testing.T, names ...string) *network {
	n := new(network)
	for _, name := range names {
		p := &peer{Peer: Peer{Place: store.Place{Node: name}, Remote: strings.HasPrefix(name, "far"), Reachable: true}}
		p.inbox.Receive = func(lines []byte) error { p.lines = append(p.lines, lines...); return nil }
		p.state, p.lasted = journal.State{ID: store.JournalID{Node: name}, Current: true}, map[store.ParticipantID]time.Duration{}
		var err error
		if p.vault, err = OpenVault(VaultConfig{Dir: t.TempDir(), Keep: time.Hour, MaxBytes: 1 << 30, Journal: p, Watermarks: p,
			Rate: p.rate, Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger()}); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { p.vault.Close() })
		n.peers = append(n.peers, p)
	}
	return n
}

func (n *network) with(change func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	change()
}

func (n *network) Peers() (list []Peer) {
	n.with(func() {
		for _, p := range n.peers {
			list = append(list, p.Peer)
		}
	})
	return list
}

func (n *network) call(ctx context.Context, to store.Place, request any, do func(*peer) error) (err error) {
	const maxRPC = 1 << 20
	p := n.peers[slices.IndexFunc(n.peers, func(p *peer) bool { return p.Node == to.Node })]
	select {
	case <-time.After(p.delay):
	case <-ctx.Done():
		return ctx.Err()
	}
	text, _ := json.Marshal(request)
	n.with(func() {
		err = errors.New("unreachable, or too large")
		if !p.down && len(text) <= maxRPC {
			err = do(p)
		}
	})
	return err
}

func (n *network) Share(ctx context.Context, to store.Place, piece Piece) error {
	return n.call(ctx, to, piece, func(p *peer) error { return p.inbox.Take("sender", piece) })
}

func (n *network) Ship(ctx context.Context, to store.Place, c Charges) error {
	return n.call(ctx, to, c, func(p *peer) error { return p.vault.Take(c) })
}

func (p *peer) State() journal.State { return p.state }

func (p *peer) Time(context.Context, store.JournalID) (time.Time, error) { return p.watermark, nil }

func (p *peer) Deliver(_ context.Context, charges []store.XDR) error {
	for _, x := range charges {
		p.charged = append(p.charged, x.ID)
	}
	return nil
}

func (p *peer) Abandoned(context.Context, store.JournalID, time.Time) (bool, error) {
	return p.abandoned, nil
}

func (p *peer) rate(d store.DeadStay, _ string, _ time.Time, _ hclog.Logger) store.XDR {
	p.lasted[d.Participant.ID] = d.LastSeen.Sub(d.Participant.JoinedAt)
	return store.XDR{ID: d.Participant.ID}
}

func (p *peer) RecordCopy(_ context.Context, c losses.Copy) error {
	p.periods = append(p.periods, c)
	return nil
}

// background runs a function until stop, or the end of the test.
func background(t *testing.T, run func(context.Context) error) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = run(ctx) })
	stop = func() { cancel(); running.Wait() }
	t.Cleanup(stop)
	return stop
}

func TestShareWaitsForAnotherSite(t *testing.T) {
	for name, c := range map[string]struct {
		near, far, waited time.Duration
		unreached         []string
		uncopied          uint64
	}{
		"all answer":            {0, 80 * time.Millisecond, 80 * time.Millisecond, nil, 0},
		"a neighbour is frozen": {time.Hour, 0, shareTimeout, []string{"near"}, 0},
		"the site is slow":      {0, 1500 * time.Millisecond, 1500 * time.Millisecond, nil, 0},
		"all are frozen":        {time.Hour, time.Hour, 2 * shareTimeout, []string{"far", "near"}, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := newNetwork(t, "near", "far")
			n.peers[0].delay, n.peers[1].delay = c.near, c.far
			b, start := openBroadcast(n, t.TempDir()), time.Now()
			background(t, b.Run)
			unreached := b.Share(t.Context(), []byte("change\n"))
			if waited := time.Since(start); waited != c.waited || !slices.Equal(unreached, c.unreached) || b.Uncopied() != c.uncopied {
				t.Errorf("%s: waited %v, without %v; %d uncopied", name, waited, unreached, b.Uncopied())
			}
		})
	}
}

func TestAnUnavailableNodeCatchesUpInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork(t, "near", "far")
		n.peers[1].down = true
		b := openBroadcast(n, t.TempDir())
		background(t, b.Run)
		var all []byte
		for _, lines := range []string{"first\n", strings.Repeat("price list ", pieceSize/4) + "\n", "last\n"} {
			if unreached := b.Share(t.Context(), []byte(lines)); !slices.Equal(unreached, []string{"far"}) {
				t.Fatalf("not reached: %v", unreached)
			}
			all = append(all, lines...)
		}
		n.with(func() { n.peers[1].down = false })
		time.Sleep(2 * interval)
		n.with(func() {
			for _, p := range n.peers {
				if !bytes.Equal(p.lines, all) {
					t.Errorf("%s has %d of %d bytes", p.Node, len(p.lines), len(all))
				}
			}
		})
	})
}

func TestMirrorsDeliverTheChargesOfASilentNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork(t, "far", "near")
		s, state := NewShipper(n, hclog.NewNullLogger()), journal.State{ID: store.JournalID{Node: "lost", ID: uuid.NewString()}}
		stop := background(t, func(ctx context.Context) error { return s.Run(ctx, func() journal.State { return state }) })
		charge := func(count int) (ids []store.ParticipantID) {
			for range count {
				ids = append(ids, store.NewParticipantID())
				s.Add(store.XDR{ID: ids[len(ids)-1]})
			}
			time.Sleep(30 * time.Second)
			return ids
		}
		tend := func(seconds int) (charged []store.ParticipantID) {
			for range seconds {
				time.Sleep(time.Second)
				for _, p := range n.peers {
					p.vault.tend(t.Context(), time.Now())
					charged, p.charged = append(charged, p.charged...), nil
				}
			}
			return charged
		}
		charge(5) // the database keeps these
		watermark := time.Now()
		lost := charge(1000)
		n.with(func() { n.peers[0].down = true })
		lost = append(lost, charge(5)...)
		stop()
		end := time.Now()
		for _, p := range n.peers {
			p.watermark = watermark
		}
		if early := tend(60); len(early) > 0 {
			t.Errorf("%d charges did not wait for their own journal", len(early))
		}
		for rewinds := range uint64(2) {
			for _, p := range n.peers {
				p.state.Rewound, p.state.Resumes = true, rewinds+1
			}
			if got := tend(60); !slices.Equal(got, lost) {
				t.Errorf("rewind %d: %d charges delivered, want %d", rewinds+1, len(got), len(lost))
			}
		}
		evidence := losses.Evidence{Rewinds: []store.Rewind{{From: watermark, NoticedAt: time.Now()}},
			Watermarks: map[string][]time.Time{"lost": {watermark}}, Copies: slices.Concat(n.peers[0].periods, n.peers[1].periods)}
		if got := evidence.Spans()[0].Absent[0].Copied; !got.Equal(end) {
			t.Errorf("the copies reach %v, want %v", got, end)
		}
	})
}
