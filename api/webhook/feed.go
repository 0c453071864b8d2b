package webhook

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

// FeedStore has the webhooks that want events of the stream. See store.Webhooks for the contracts.
type FeedStore interface {
	StreamWebhooks(ctx context.Context) ([]store.Webhook, error)
	PutEvents(ctx context.Context, id store.WebhookID, events []store.Event) error
}

// Feed stores the events of a site's stream for the subscribed webhooks. Each node has one, but only the site leader's is active. A new
// leader starts with all its events, and the store deduplicates them.
type Feed struct {
	Store     FeedStore
	Hub       *events.Hub
	Deliverer *Deliverer
	Leads     func() bool

	webhooks []store.Webhook
	full     map[store.WebhookID]bool // those that took no more events since they were listed; they cost no further queries
	listed   time.Time
	place    events.Place
}

const (
	feedEvery = 250 * time.Millisecond
	// listEvery is how soon a new webhook is found.
	listEvery = 5 * time.Second
	// archivedAtOnce events go into one transaction.
	archivedAtOnce = 2000
)

// Run feeds until ctx is done.
func (f *Feed) Run(ctx context.Context) error {
	for range pacing.Every(ctx, pacing.Aligned(f.Deliverer.clock), feedEvery) {
		if err := f.feed(ctx); err != nil {
			f.Deliverer.logger.Debug("queueing stream events for webhooks failed", "error", err)
		}
	}
	return nil
}

func (f *Feed) feed(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, storeTime)
	defer cancel()
	if now := f.Deliverer.clock.Now(); now.Sub(f.listed) >= listEvery {
		f.listed = now
		list, err := f.Store.StreamWebhooks(ctx)
		if err != nil {
			return err
		}
		if len(list) > len(f.webhooks) {
			f.place = events.Place{} // a new one gets what has happened since it was made
		}
		f.webhooks, f.full = list, map[store.WebhookID]bool{}
		if len(list) > 0 {
			f.Hub.Subscribe(events.Subscription{})
		}
	}
	for len(f.webhooks) > 0 && f.Leads() {
		page, next := f.Hub.Own(f.place)
		if f.place.Era != "" && !page.Gap.IsZero() {
			f.Deliverer.logger.Warn("webhooks are behind the event stream; the busiest customers may lose events", "until", page.Gap)
			if err := f.putArchived(ctx); err != nil {
				return err
			}
		}
		if err := f.put(ctx, page.Events); err != nil {
			return err
		}
		f.place = next
		if len(page.Events) == 0 {
			break
		}
	}
	return nil
}

// putArchived puts the events that have left the stream's log, as far as their customers' shares have kept them.
func (f *Feed) putArchived(ctx context.Context) error {
	done := map[store.CustomerID]bool{}
	for _, w := range f.webhooks {
		if done[w.CustomerID] {
			continue
		}
		done[w.CustomerID] = true
		for page := range slices.Chunk(f.Hub.Archived(w.CustomerID, f.place), archivedAtOnce) {
			if err := f.put(ctx, page); err != nil {
				return err
			}
		}
	}
	return nil
}

func (f *Feed) put(ctx context.Context, page []*events.Event) error {
	for _, w := range f.webhooks {
		var urgent, others []store.Event
		for _, e := range page {
			if e.Customer != w.CustomerID || !e.Type.Streamed() || !w.Wants(e.Type) || e.At.Before(w.CreatedAt) {
				continue
			}
			id := store.EventID(fmt.Sprintf("%s_%s", e.ID, w.ID[len(w.ID)-12:]))
			if queued := (store.Event{ID: id, Type: e.Type, At: e.At, Data: e.Data, DueAt: e.At}); e.Type.Urgent() {
				urgent = append(urgent, queued)
			} else {
				others = append(others, queued)
			}
		}
		if err := errors.Join(f.queue(ctx, w.ID, urgent), f.queue(ctx, w.ID, others)); err != nil {
			return err
		}
	}
	return nil
}

// queue stores events for a webhook, or gives them up if its queue is full. Either all of them are urgent, or none.
func (f *Feed) queue(ctx context.Context, id store.WebhookID, list []store.Event) error {
	if len(list) == 0 {
		return nil
	}
	if f.full[id] && !list[0].Type.Urgent() {
		f.Deliverer.givenUp.Add(int64(len(list)))
		return nil
	}
	switch err := f.Store.PutEvents(ctx, id, list); {
	case errors.Is(err, store.ErrInUse):
		f.full[id] = true
		f.Deliverer.givenUp.Add(int64(len(list)))
	case err != nil && !errors.Is(err, store.ErrNotFound):
		return err
	}
	f.Deliverer.look()
	return nil
}
