package callflow

import (
	"errors"
	"sync/atomic"
	"testing"

	"github.com/conclave-voice/conclave/sites"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// partition is a home site that cannot be reached.
type partition struct {
	mainLookups atomic.Int64
	replaced    atomic.Bool // a local conference was replaced by another
}

func (p *partition) locate(at store.Place, over sites.Assignment) sites.Assignment {
	if over.Kind == store.KindLocal {
		p.replaced.Store(true)
	}
	return sites.Assignment{Focus: at, Kind: store.KindLocal, Epoch: over.Epoch + 1}
}

func (p *partition) main() (sites.Assignment, error) {
	p.mainLookups.Add(1)
	return sites.Assignment{}, errors.New("the home site does not respond")
}

func TestFailedMergeKeepsTheLocalConference(t *testing.T) {
	t.Parallel()
	p, cut := newPair(t, 100*money.Unit), new(partition)
	p.partition.Store(cut)
	h := p.joins(0, "b")
	p.entered("b", 1)
	p.healed.Store(true)
	p.nodes["b"].host.Conferences()[0].GoHome()
	p.eventually("the merge has failed twice", func() bool { return cut.mainLookups.Load() >= 2 })
	if cut.replaced.Load() {
		t.Error("the merge has replaced the local conference")
	}
	p.healed.Store(false)
	h.hangUp(t.Context())
	p.nothingLeft()
}
