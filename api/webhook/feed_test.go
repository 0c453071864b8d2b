package webhook

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
)

func TestAnEmergencyPassesAFullQueue(t *testing.T) {
	f := newFixture(t, sqltest.SQLite(t))
	now, customer := f.clock.Now(), f.account.CustomerID
	w := store.Webhook{
		ID: store.NewWebhookID(), CustomerID: customer, URL: "https://example.com/", Secret: NewSecret(), CreatedAt: now.Add(-time.Hour),
		Events: []store.EventType{store.EventCallEnded, store.EventCallEmergency},
	}
	f.must(f.store.CreateWebhook(t.Context(), w))
	feed := &Feed{
		Store: f.store, Deliverer: New(f.store, anywhere, f.clock, f.logger), webhooks: []store.Webhook{w}, full: map[store.WebhookID]bool{},
	}
	put := func(kind store.EventType, n int, at time.Time) {
		var page []*events.Event
		for range n {
			page = append(page, &events.Event{ID: store.NewEventID(), Type: kind, At: at, About: events.About{Customer: customer}, Data: []byte("{}")})
		}
		f.must(feed.put(t.Context(), page))
	}
	put(store.EventCallEnded, 10_000, now.Add(-time.Minute))
	put(store.EventCallEnded, 1, now)
	put(store.EventCallEmergency, 1, now)
	if lost := feed.Deliverer.Stats().GivenUp; lost != 1 {
		t.Errorf("%d events are given up, want only the last call.ended", lost)
	}
	due, err := f.store.ClaimEvents(t.Context(), now, now.Add(lease), nil, 1)
	if err != nil || len(due) != 1 || due[0].Type != store.EventCallEmergency {
		t.Errorf("the next delivery is %+v, %v; want call.emergency", due, err)
	}
}
