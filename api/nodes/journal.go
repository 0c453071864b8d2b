package nodes

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

type journalResource struct {
	journal backend.Journal
	place   store.Place
}

func registerJournal(s *rest.Server) {
	h := journalResource{journal: s.Journal, place: s.Place}
	replayResource{s.Replay}.register(s)
	const own = "Each node has its own journal; this is the one of the node that serves the request."
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/journal", ID: "get-journal", Tag: "Journal",
		Summary: "Show the node's journal and its dead letters",
		Doc:     own + " Dead letters are records that the database has permanently rejected.", Access: auth.Operator}, h.getJournal)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/journal/requeue", ID: "requeue-records", Tag: "Journal",
		Summary: "Requeue dead letters", Doc: own + " A record that is rejected again becomes a dead letter again. Delivery is idempotent.",
		Access: auth.Operator, Errors: []int{http.StatusNotFound}}, h.requeue)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/journal/discard", ID: "discard-records", Tag: "Journal",
		Summary: "Discard dead letters", Doc: own + " They stay on its disk in discarded-letters.jsonl, with the author and the reason.",
		Access: auth.Operator, Errors: []int{http.StatusNotFound}}, h.discard)
}

func (h journalResource) getJournal(_ context.Context, in *struct {
	Limit int `query:"limit" minimum:"0" maximum:"1000" default:"100" doc:"Maximum number of dead letters"`
}) (*rest.Reply[v1.Journal], error) {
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
	return &rest.Reply[v1.Journal]{Body: j}, nil
}

func (h journalResource) requeue(ctx context.Context, in *struct{ Body v1.Requeue }) (*rest.Reply[v1.Settled], error) {
	n, err := h.journal.Requeue(in.Body.IDs, auth.CallerOf(ctx).Name)
	return &rest.Reply[v1.Settled]{Body: v1.Settled{Count: n}}, err
}

func (h journalResource) discard(ctx context.Context, in *struct{ Body v1.Discard }) (*rest.Reply[v1.Settled], error) {
	n, err := h.journal.Discard(in.Body.IDs, in.Body.Why, auth.CallerOf(ctx).Name)
	return &rest.Reply[v1.Settled]{Body: v1.Settled{Count: n}}, err
}
