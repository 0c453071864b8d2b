package callflow

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// maxPause is how long a caller may not hear another when their conference goes elsewhere.
const maxPause = 40 * time.Millisecond

// A conference goes from one node to another. Its callers, of these nodes and a third,
// are not parted for longer than a packet or two.
func TestConferenceMovesUnheard(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(p.Context(), 2*time.Minute)
	defer cancel()
	var phones []*baresip.Phone
	for n, node := range []string{"a", "b", "c"} {
		phones = append(phones, p.dial(ctx, n, node, baresip.Options{}))
	}
	p.move(ctx, phones, "b", "a", 8)
	p.fails <- errUnreachable // one finds that its connection to the new node is dead
	p.move(ctx, phones, "a", "b", 9)
	for _, phone := range phones {
		p.must(phone.Hangup(ctx))
	}
	p.eventually("one record of each", func() bool { return len(p.xdrs()) == len(phones) })
	p.nothingLeft()
}

// The conference's node is lost. The callers of other nodes hear one another all the time, while another node takes its place:
// one that has callers of them, or one that has none.
func TestTheLossOfAFocusIsNotHeard(t *testing.T) {
	t.Parallel()
	for _, next := range []string{"a", "c"} {
		t.Run("then "+next, func(t *testing.T) {
			p := newPair(t, 100*money.Unit)
			ctx, cancel := context.WithTimeout(p.Context(), 2*time.Minute)
			defer cancel()
			var phones []*baresip.Phone
			for n, node := range []string{"a", "a", "c"} {
				phones = append(phones, p.dial(ctx, n, node, baresip.Options{}))
			}
			p.unheard(ctx, phones, "their node was lost", func() {
				p.focus.Store(&store.Place{Site: "here", Node: next})
				p.lost.Store("b")
				p.eventually("all are at the other node", func() bool { return p.in(next) == len(phones) })
			})
			for _, phone := range phones {
				p.must(phone.Hangup(ctx))
			}
			p.eventually("one record of each", func() bool { return len(p.xdrs()) == len(phones) })
			p.lost.Store("")
			p.nothingLeft()
		})
	}
}

// A node that is slow to tell what a caller has in the conference keeps the caller: it is not sent to
// look for the conference again.
func TestCallerFollowsToASlowNode(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	p.quiet = "c"
	ctx, cancel := context.WithTimeout(p.Context(), time.Minute)
	defer cancel()
	phone := p.dial(ctx, 0, "a", baresip.Options{})
	p.has("b", "in", anyhow)
	for range 3 { // it tries once a second
		p.untold <- errUnreachable
	}
	p.focus.Store(&store.Place{Site: "here", Node: "c"})
	p.nodes["b"].host.Supersede(p.room.ID, store.KindMain, 8)
	p.eventually("it is at the other node alone", func() bool {
		return p.in("b") == 0 && p.in("c") == 1
	})
	if seats := p.seated.Load(); seats != 2 {
		t.Errorf("%d seats were asked for, not one at each node", seats)
	}
	p.must(phone.Hangup(ctx))
	p.nothingLeft()
}

// move has the conference go from one node to another.
func (p *pair) move(ctx context.Context, phones []*baresip.Phone, from, to string, epoch uint64) {
	p.Helper()
	p.unheard(ctx, phones, "the conference went from "+from+" to "+to, func() {
		p.focus.Store(&store.Place{Site: "here", Node: to})
		p.nodes[from].host.Supersede(p.room.ID, store.KindMain, epoch)
		p.eventually("all are at the other node", func() bool { return p.in(from) == 0 && p.in(to) == len(phones) })
	})
}

// unheard wants callers to hear no pause while something happens, but what the machine makes: it has no time now and then.
func (p *pair) unheard(ctx context.Context, phones []*baresip.Phone, what string, happens func()) {
	p.Helper()
	pids := []int{os.Getpid()}
	for _, phone := range phones {
		pids = append(pids, phone.PID())
	}
	p.together(ctx, phones)
	began := make([]time.Duration, len(phones))
	for n, phone := range phones {
		sound, err := phone.Heard()
		p.must(err)
		began[n] = sound.Duration()
	}
	before, err := process.WaitsOf(pids...)
	p.must(err)
	happens()
	p.together(ctx, phones)
	after, err := process.WaitsOf(pids...)
	p.must(err)
	waited := after.Longest(before)
	for n, phone := range phones {
		sound, err := phone.Heard()
		p.must(err)
		for other := range phones {
			if pause := tone.Pause(sound.Between(began[n], sound.Duration()), tone.Caller(other)); other != n && pause > maxPause+waited {
				p.Errorf("caller %d did not hear caller %d for %v, when %s; threads waited for a processor for up to %v", n, other, pause, what, waited)
			}
		}
	}
}

// together wants everybody to hear all others.
func (p *pair) together(ctx context.Context, phones []*baresip.Phone) {
	p.Helper()
	for n, phone := range phones {
		for other := range phones {
			if other != n {
				p.must(phone.Hears(ctx, tone.Caller(other), time.Second))
			}
		}
	}
}
