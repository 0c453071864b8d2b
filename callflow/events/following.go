package events

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

// waitTime is how long a node waits for events that another site has asked for. Then that asks the next node: this one
// may be cut off from its own site.
const waitTime = 2 * time.Second

// Fetch answers a node that asks for events of this site.
func (h *Hub) Fetch(ctx context.Context, ask PageRequest) Page {
	h.noteReader()
	timer := h.config.Clock.NewTimer(waitTime)
	defer timer.Stop()
	for {
		more := h.next()
		page := h.own.read(ask)
		if len(page.Events) > 0 || !ask.Wait || page.Place != ask.Place {
			return page
		}
		select {
		case <-more:
		case <-timer.Chan():
			return page
		case <-ctx.Done():
			return page
		}
	}
}

// renewSubscriptions repeats what the readers of this node want, for nodes that have come or were out of reach.
func (h *Hub) renewSubscriptions() {
	for pacing.Sleep(h.open, h.config.Clock, renewInterval) {
		if w, any := h.readersSubscription(); any {
			h.followSites()
			h.subscribeEverywhere(w)
		}
	}
}

func (h *Hub) readersSubscription() (w Subscription, any bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for r := range h.readers {
		w.Speakers = append(w.Speakers, r.subscription().Speakers...)
	}
	slices.Sort(w.Speakers)
	return Subscription{slices.Compact(w.Speakers)}, len(h.readers) > 0
}

// followSites begins to follow those that are not followed yet.
func (h *Hub) followSites() {
	if h.cluster == nil {
		return
	}
	sites := h.cluster.Sites()
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, site := range sites {
		if h.others[site] == nil && h.open.Err() == nil {
			l := &log{keep: keepOfOthers}
			h.others[site] = l
			h.tasks.Go(func() { h.follow(site, l) })
		}
	}
}

// follow copies the events of another site until the node stops.
func (h *Hub) follow(site string, into *log) {
	since := h.config.Clock.Now()
	for turn := rand.N(1 << 16); h.open.Err() == nil; {
		nodes := h.cluster.Nodes(site)
		if len(nodes) == 0 {
			pacing.Sleep(h.open, h.config.Clock, retryPause)
			continue
		}
		page, err := h.fetch(nodes[turn%len(nodes)], PageRequest{Place: into.end(), Since: since, Wait: true})
		if len(page.Events) == 0 {
			turn++
		}
		if err != nil || page.Era == "" {
			pacing.Sleep(h.open, h.config.Clock, retryPause/4)
			continue
		}
		into.add(page.Place, page.Events, cmp.Or(page.Gap, since))
		h.wake()
	}
}

func (h *Hub) fetch(node store.Place, ask PageRequest) (Page, error) {
	timeout := rpcTimeout
	if ask.Wait {
		timeout += waitTime
	}
	ctx, cancel := context.WithTimeout(h.open, timeout)
	defer cancel()
	return h.cluster.Fetch(ctx, node, ask)
}

// older looks among the nodes of a site for events that this node lacks. have is the best that it has. It is not sure if
// one of them does not answer.
func (h *Hub) older(site string, ask PageRequest, have Page) (best Page, sure bool) {
	if h.cluster == nil {
		return have, true
	}
	nodes := h.cluster.Nodes(site)
	best, sure = have, len(nodes) > 0 || site == h.config.Site
	for _, node := range nodes {
		page, err := h.fetch(node, ask)
		switch {
		case err != nil:
			sure = false
		case page.Era == "":
		case page.Gap.IsZero() && len(page.Events) == 0 && page.Era == best.Era && page.Next < best.Next:
			sure = false // it is behind this node, and may get them
		case page.Gap.IsZero():
			return page, true
		case page.Era == best.Era && page.Next < best.Next:
			best = page
		}
	}
	return best, sure
}
