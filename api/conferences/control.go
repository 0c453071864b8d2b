package conferences

import (
	"context"
	"errors"
	"math"
	"net/http"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
)

// Control finds active conferences, and sends commands to their focus.
type Control struct {
	store interface {
		backend.Drafts
		backend.Conferences
	}
	database *backend.Database
	focus    func(node store.Place) backend.Focus
	hosted   func(store.Scope, store.ConferenceID) (store.Conference, bool)
	logger   hclog.Logger
	active   Active
	cluster  backend.Cluster
}

func NewControl(s *rest.Server) Control {
	return Control{
		store: s.Store, database: s.Database, focus: s.Focus, hosted: s.Hosted, logger: s.Logger, active: NewActive(s), cluster: s.Cluster,
	}
}

// findConference asks this node, the database, and all nodes if that does not answer or has no row yet.
func (h Control) findConference(ctx context.Context, id store.ConferenceID) (store.Conference, error) {
	if c, found := h.hosted(auth.CallerOf(ctx).Scope, id); found {
		return c, nil
	}
	c, err := backend.Query(ctx, h.database, func(ctx context.Context) (store.Conference, error) {
		return h.store.Conference(ctx, auth.CallerOf(ctx).Scope, id)
	})
	if errors.Is(err, backend.ErrUnavailable) {
		found, err := h.active.findRunning(ctx, conference.Query{Conference: id})
		return found.Row, err
	}
	if running, found := h.active.unrecorded(ctx, err, conference.Query{Conference: id}); found {
		return running.Row, nil
	}
	return c, err
}

// Running finds a conference that may be commanded.
func (h Control) Running(ctx context.Context, id store.ConferenceID) (store.Conference, error) {
	c, err := h.findConference(ctx, id)
	if err == nil {
		rest.SetAuditObject(ctx, store.Object{Kind: "conference", ID: string(c.ID), Name: c.RoomName}, c.CustomerID)
	}
	if err == nil && !c.EndedAt.IsZero() && !h.justMoved(c) {
		return c, problem.New(http.StatusConflict, "the conference ended at %s; nothing was changed", c.EndedAt.Format(time.RFC3339))
	}
	return c, err
}

// Command sends the caller's command to a conference's focus. If the conference is moving, the command follows it.
func (h Control) Command(ctx context.Context, at store.Place, k conference.Command) error {
	k.By = rest.AuthorOf(ctx)
	err := h.focus(at).Do(ctx, k)
	if !errors.Is(err, conference.ErrNoSuch) || !h.awaitDeparture(ctx, at, k.Conference) {
		return err
	}
	next, found := h.successor(ctx, k)
	if !found {
		return err
	}
	k.Conference = next.ID
	return h.focus(next.Focus).Do(ctx, k)
}

// Execute finds an active conference, and sends it the caller's command.
func (h Control) Execute(ctx context.Context, id store.ConferenceID, k conference.Command) (*rest.Empty, error) {
	c, err := h.Running(ctx, id)
	if err != nil {
		return nil, err
	}
	k.Conference = c.ID
	return &rest.Empty{}, h.Command(ctx, c.Focus, k)
}

// rescheduleTimeout bounds how long an edit waits for the running conference.
const rescheduleTimeout = 2 * time.Second

// Reschedule applies new schedules to the rooms' running conferences. A conference at an unreachable node keeps its old end.
func (h Control) Reschedule(ctx context.Context, rooms []store.Room) {
	commands := map[store.RoomID]conference.Command{}
	for _, r := range rooms {
		commands[r.ID] = conference.Command{Verb: conference.Reschedule, Schedule: r.Schedule, RoomVersion: r.Version, On: r.RunOver}
	}
	q := conference.Query{Page: store.Page{Limit: math.MaxInt32}}
	if len(rooms) == 1 {
		q.Room = rooms[0].ID
	}
	var open []store.Conference
	err := h.store.Draft(ctx, func(ctx context.Context, d store.Draft) error {
		open = nil
		for id := range commands {
			list, err := d.ListConferences(ctx, store.Scope{}, id, false, store.Page{})
			if err != nil {
				return err
			}
			open = append(open, list...)
		}
		return nil
	})
	for _, c := range h.active.withUnrecorded(ctx, open, q, "") {
		if k, found := commands[c.RoomID]; found {
			k.Conference = c.ID
			ctx, cancel := context.WithTimeout(ctx, rescheduleTimeout)
			err = errors.Join(err, h.Command(ctx, c.Focus, k))
			cancel()
		}
	}
	if err != nil {
		h.logger.Warn("rescheduling an active conference failed; it keeps its old end time", "room", q.Room, "error", err)
	}
}
