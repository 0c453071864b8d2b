package api

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

type journalResource struct {
	journal Journal
	place   store.Place
}

func registerJournal(s *server) {
	h := journalResource{journal: s.Journal, place: s.Place}
	replayResource{s.Replay}.register(s)
	const own = "Each node has its own journal; this is the one of the node that serves the request."
	register(s, endpoint{method: http.MethodGet, path: "/journal", id: "get-journal", tag: "Journal",
		summary: "Show the node's journal and its dead letters",
		doc:     own + " Dead letters are records that the database has permanently rejected.", access: auth.Operator}, h.getJournal)
	register(s, endpoint{method: http.MethodPost, path: "/journal/requeue", id: "requeue-records", tag: "Journal",
		summary: "Requeue dead letters", doc: own + " A record that is rejected again becomes a dead letter again. Delivery is idempotent.",
		access: auth.Operator, errors: []int{http.StatusNotFound}}, h.requeue)
	register(s, endpoint{method: http.MethodPost, path: "/journal/discard", id: "discard-records", tag: "Journal",
		summary: "Discard dead letters", doc: own + " They stay on its disk in discarded-letters.jsonl, with the author and the reason.",
		access: auth.Operator, errors: []int{http.StatusNotFound}}, h.discard)
}

func (h journalResource) getJournal(_ context.Context, in *struct {
	Limit int `query:"limit" minimum:"0" maximum:"1000" default:"100" doc:"Maximum number of dead letters"`
}) (*reply[v1.Journal], error) {
	letters, err := h.journal.DeadLetters(in.Limit)
	if err != nil {
		return nil, err
	}
	stats, self := h.journal.Stats(), h.place
	j := v1.Journal{Site: self.Site, Node: self.Node, Records: int64(stats.Waiting), Oldest: stats.Oldest, Bytes: stats.Bytes,
		MaxBytes: stats.Max, Dead: stats.DeadLetters, DeadLetters: make([]v1.DeadLetter, len(letters))}
	for i, l := range letters {
		j.DeadLetters[i] = v1.DeadLetter{ID: l.ID, Dead: l.Dead, Reason: l.Reason, Made: l.Made, Kind: l.Kind, Key: l.Key, Record: l.Record}
	}
	return &reply[v1.Journal]{j}, nil
}

func (h journalResource) requeue(ctx context.Context, in *struct{ Body v1.Requeue }) (*reply[v1.Settled], error) {
	n, err := h.journal.Requeue(in.Body.IDs, auth.CallerOf(ctx).Name)
	return &reply[v1.Settled]{v1.Settled{Count: n}}, err
}

func (h journalResource) discard(ctx context.Context, in *struct{ Body v1.Discard }) (*reply[v1.Settled], error) {
	n, err := h.journal.Discard(in.Body.IDs, in.Body.Why, auth.CallerOf(ctx).Name)
	return &reply[v1.Settled]{v1.Settled{Count: n}}, err
}
