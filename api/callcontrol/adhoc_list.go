package callcontrol

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/store"
)

// historyReaders is how many histories one list reads from the database at a time.
const historyReaders = 4

// list gets the conferences and their present participants from the nodes, and the former participants from the database.
func (a adHocConferences) list(ctx context.Context, scope store.Scope, in *struct {
	rest.Tenant
	Account string `query:"account" maxLength:"255" doc:"Only those that this account owns: id or name"`
	After   string `query:"after" maxLength:"64" doc:"Cursor: the next field of the previous page"`
	Limit   int    `query:"limit" minimum:"1" maximum:"50" default:"20" doc:"Maximum number of items"`
}) (*rest.Reply[v1.Page[v1.AdHocConference]], error) {
	q := conference.Query{Scope: scope, Page: store.Page{After: in.After, Limit: in.Limit}, AdHocOf: &conference.AdHocFilter{}}
	var err error
	if q.AdHocOf.Owner, err = a.live.accountFilter(ctx, in.Account); err != nil {
		return nil, err
	}
	running, silent := a.nodes.Running(ctx, q)
	items := make([]v1.AdHocConference, len(running))
	for i, c := range running {
		state, err := a.active.StateOf(c)
		if err != nil {
			return nil, err
		}
		items[i] = v1.AdHocConference{Conference: state.Conference, Present: state.Participants}
	}
	gone, err := backend.Query(ctx, a.database, func(ctx context.Context) ([][]v1.GoneMember, error) { return a.allGone(ctx, scope, items) })
	if err != nil && !errors.Is(err, backend.ErrUnavailable) {
		return nil, err
	}
	for i := range gone {
		items[i].Gone = gone[i]
	}
	out := rest.PageOf(q.Page, items, func(c v1.AdHocConference) string { return c.ID },
		func(c v1.AdHocConference) v1.AdHocConference { return c })
	if err != nil || len(silent) > 0 {
		out.Body.Source = a.active.FromNodes(silent)
	}
	return out, nil
}

func (a adHocConferences) allGone(ctx context.Context, scope store.Scope, list []v1.AdHocConference) ([][]v1.GoneMember, error) {
	gone := make([][]v1.GoneMember, len(list))
	readers, ctx := errgroup.WithContext(ctx)
	readers.SetLimit(historyReaders)
	for i, c := range list {
		readers.Go(func() error {
			events, err := a.history(ctx, scope, store.RoomID(c.RoomID))
			gone[i] = goneMembers(events, c.Present)
			return err
		})
	}
	return gone, readers.Wait()
}

// history returns the events of all conferences of a room, because a conference gets a new id when it moves to another node.
func (a adHocConferences) history(ctx context.Context, scope store.Scope, room store.RoomID) (all []roster.Event, err error) {
	conferences, err := a.store.ListConferences(ctx, scope, room, true, store.Page{})
	if err != nil {
		return nil, err
	}
	for _, c := range conferences {
		rows, err := a.store.ConferenceEvents(ctx, scope, c.ID, time.Time{})
		if err != nil {
			return nil, err
		}
		events, err := conference.History(rows)
		if err != nil {
			return nil, fmt.Errorf("read the history of conference %s: %w", c.ID, err)
		}
		all = append(all, events...)
	}
	return all, nil
}

// goneMembers returns the participants of a history who are not present.
func goneMembers(events []roster.Event, present []v1.Member) (gone []v1.GoneMember) {
	index := map[store.ParticipantID]int{}
	for _, e := range events {
		i, known := index[e.Participant]
		switch arrives := e.Kind == roster.Joined || e.Kind == roster.Returned; {
		case arrives && !known:
			index[e.Participant] = len(gone)
			gone = append(gone, v1.GoneMember{ParticipantID: string(e.Participant), Caller: e.Caller, JoinedAt: e.At})
		case arrives:
			gone[i].LeftAt, gone[i].Cause = time.Time{}, ""
		case known && e.Kind == roster.Left:
			gone[i].LeftAt, gone[i].Cause = e.At, string(e.Cause)
		}
	}
	return slices.DeleteFunc(gone, func(g v1.GoneMember) bool {
		return slices.ContainsFunc(present, func(m v1.Member) bool { return m.ParticipantID == g.ParticipantID })
	})
}
