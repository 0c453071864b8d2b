package standby

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// probeTime allows for one retransmission.
const probeTime = 700 * time.Millisecond

// plan keeps a takeover from moving only some parties of a call that goes on at its own site.
type plan struct {
	splits bool      // no party may move
	first  []adoptee // these are tried at once
	later  []adoptee // these would accept any site, so they only follow one of the first
}

// party is an endpoint with the response to its latest probe, which is 0 without one.
type party struct {
	adoptee
	dialog signaling.DialogState
	status int
}

func (p *party) fenced() bool    { return p.status == 500 }
func (p *party) accepts() bool   { return p.status/100 == 2 }
func (p *party) unreached() bool { return !p.fenced() && !p.accepts() }

type prober func(context.Context, signaling.DialogState) (status int, err error)

// planTakeover probes the parties of a call. A fence is a sign of life of its site, though another party may ignore its own.
// A takeover that passes fences must reach all parties.
func planTakeover(g group, probe prober) plan {
	p := plan{first: slices.Clone(g.Endpoints)}
	if len(g.Endpoints) < 2 {
		return p
	}
	var parties []*party
	passesFence := false
	for _, e := range g.Endpoints {
		if cp, err := call.ReadCheckpoint(e.State); err == nil && !e.Address.IsValid() {
			parties, passesFence = append(parties, &party{adoptee: e, dialog: cp.Dialog}), cp.Migration.PassesFence
		}
	}
	probe.all(parties)
	unreached := slices.ContainsFunc(parties, (*party).unreached)
	if passesFence && unreached || !passesFence && slices.ContainsFunc(parties, (*party).fenced) {
		return plan{splits: true}
	}
	if !unreached {
		return p
	}
	// The lack of a fence proves nothing at an endpoint that also accepts a request out of order.
	parties = slices.DeleteFunc(parties, (*party).unreached)
	probe.all(parties)
	for _, e := range parties {
		if e.accepts() {
			p.first = slices.DeleteFunc(p.first, func(a adoptee) bool { return a.Call == e.Call })
			p.later = append(p.later, e.adoptee)
		}
	}
	return p
}

// all probes each party, with a lower CSeq than the last time.
func (probe prober) all(parties []*party) {
	ctx, cancel := context.WithTimeout(context.Background(), probeTime)
	defer cancel()
	var probes sync.WaitGroup
	for _, p := range parties {
		if !p.dialog.BehindNAT {
			probes.Go(func() {
				p.status, _ = probe(ctx, p.dialog) // 0 after an error
				p.dialog.LocalCSeq--
			})
		}
	}
	probes.Wait()
}
