package api

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// conferenceControl finds active conferences, and sends commands to their focus.
type conferenceControl struct {
	store interface {
		Drafts
		Conferences
	}
	database *Database
	focus    func(node store.Place) Focus
	hosted   func(store.Scope, store.ConferenceID) (store.Conference, bool)
	logger   hclog.Logger
	active   activeConferences
}

func newConferenceControl(s *server) conferenceControl {
	return conferenceControl{
		store: s.Store, database: s.Database, focus: s.Focus, hosted: s.Hosted, logger: s.Logger, active: newActiveConferences(s),
	}
}

// findConference asks this node, the database, and all nodes if that does not answer or has no row yet.
func (h conferenceControl) findConference(ctx context.Context, id store.ConferenceID) (store.Conference, error) {
	if c, found := h.hosted(auth.CallerOf(ctx).Scope, id); found {
		return c, nil
	}
	c, err := queryDatabase(ctx, h.database, func(ctx context.Context) (store.Conference, error) {
		return h.store.Conference(ctx, auth.CallerOf(ctx).Scope, id)
	})
	if errors.Is(err, errUnavailable) {
		found, err := h.active.findRunning(ctx, conference.Query{Conference: id})
		return found.Row, err
	}
	if running, found := h.active.unrecorded(ctx, err, conference.Query{Conference: id}); found {
		return running.Row, nil
	}
	return c, err
}

// running finds a conference that may be commanded.
func (h conferenceControl) running(ctx context.Context, id store.ConferenceID) (store.Conference, error) {
	c, err := h.findConference(ctx, id)
	if err == nil {
		setAuditObject(ctx, store.Object{Kind: "conference", ID: string(c.ID), Name: c.RoomName}, c.CustomerID)
	}
	if err == nil && !c.EndedAt.IsZero() {
		return c, problem.New(http.StatusConflict, "the conference ended at %s; nothing was changed", c.EndedAt.Format(time.RFC3339))
	}
	return c, err
}

// command sends the caller's command to a conference's focus.
func (h conferenceControl) command(ctx context.Context, at store.Place, k conference.Command) error {
	k.By = authorOf(ctx)
	return h.focus(at).Do(ctx, k)
}

// execute finds an active conference, and sends it the caller's command.
func (h conferenceControl) execute(ctx context.Context, id store.ConferenceID, k conference.Command) (*empty, error) {
	c, err := h.running(ctx, id)
	if err != nil {
		return nil, err
	}
	k.Conference = c.ID
	return &empty{}, h.command(ctx, c.Focus, k)
}
