package callflow

import (
	"context"
	"sync"

	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/contain"
	"github.com/conclave-voice/conclave/store"
)

// maxQualityCallers bounds how many callers one question may be about: an answer has less
// than 1 kB for each, and an RPC takes 1 MiB.
const maxQualityCallers = 1000

// Qualities tells how the media of callers is now: of the node's own callers, and of callers of other
// nodes that it mixes. If one of its own is mixed elsewhere, it asks there, too. Callers whom it does
// not know, and all beyond a thousand, are left out.
func (e *Engine) Qualities(ctx context.Context, callers []store.ParticipantID) map[store.ParticipantID]Quality {
	known := map[store.ParticipantID]Quality{}
	away := map[store.Place][]*focusLeg{}
	for _, p := range callers[:min(len(callers), maxQualityCallers)] {
		telephone, leg := e.mediaOf(p)
		if telephone == nil {
			continue
		}
		if media := telephone.Live(); media != nil {
			known[p] = qualityOf(media)
		}
		if leg != nil && leg.media != nil {
			away[leg.node] = append(away[leg.node], leg)
		} else if q, rated := known[p]; leg != nil && rated {
			q.Inbound = q.Inbound.onward(leg.last.voice())
			known[p] = q
		}
	}
	e.joinFar(ctx, known, away)
	return known
}

// mediaOf is a caller's telephone, and its leg to another node, if it has one.
func (e *Engine) mediaOf(p store.ParticipantID) (*leg.Leg, *focusLeg) {
	e.hosting.mu.Lock()
	defer e.hosting.mu.Unlock()
	if c := e.hosting.own[p]; c != nil {
		return c.leg, e.hosting.legs[p]
	}
	if g := e.hosting.callers[p]; g != nil {
		return g.leg, nil
	}
	return nil, nil
}

// joinFar adds what the nodes that mix callers know of them. It asks all at once.
func (e *Engine) joinFar(ctx context.Context, known map[store.ParticipantID]Quality, away map[store.Place][]*focusLeg) {
	var mu sync.Mutex
	var asked sync.WaitGroup
	for node, legs := range away {
		asked.Go(func() {
			var far map[store.ParticipantID]Quality // empty if asking panics
			_ = contain.Do("quality", e.config.Logger, func() error { far = e.askQualities(ctx, node, legs); return nil })
			mu.Lock()
			defer mu.Unlock()
			for _, l := range legs {
				if f, told := far[l.participant]; told {
					f.Media = mediaRelay
					known[l.participant] = known[l.participant].with(f)
				}
			}
		})
	}
	asked.Wait()
}

func (e *Engine) askQualities(ctx context.Context, node store.Place, legs []*focusLeg) map[store.ParticipantID]Quality {
	ids := make([]store.ParticipantID, len(legs))
	for i, l := range legs {
		ids[i] = l.participant
	}
	ctx, cancel := context.WithTimeout(ctx, pollTime)
	defer cancel()
	far, err := e.config.Foci.Qualities(ctx, node, ids)
	if err != nil {
		e.config.Logger.Debug("the focus did not tell how the media is", "node", node.Node, "error", err)
	}
	return far
}
