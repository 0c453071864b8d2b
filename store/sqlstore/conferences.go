package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

const conferenceColumns = `id, room_id, customer_id, account_id, room_name, kind, site, node, incarnation, epoch,
	two_party, started_at, ended_at, end_reason`

func scanConference(r scanner) (c store.Conference, err error) {
	err = r.Scan(&c.ID, &c.RoomID, &c.CustomerID, &c.AccountID, &c.RoomName, &c.Kind, &c.Focus.Site, &c.Focus.Node,
		&c.Incarnation, &c.Epoch, &c.TwoParty, instant{&c.StartedAt}, instant{&c.EndedAt}, &c.EndReason)
	return c, err
}

func conferenceRow(c store.Conference) []any {
	return []any{c.ID, c.RoomID, c.CustomerID, c.AccountID, c.RoomName, c.Kind, c.Focus.Site, c.Focus.Node, c.Incarnation, int64(c.Epoch),
		flag(c.TwoParty), micros(c.StartedAt), micros(c.EndedAt), c.EndReason}
}

func (s *Store) OpenConference(ctx context.Context, c store.Conference) error {
	if err := c.Validate(); err != nil {
		return fmt.Errorf("open conference: %w", err)
	}
	return s.pipelined(ctx, "open conference "+string(c.ID), func(r runner) error {
		p := s.newPipeline()
		if fenced(c) {
			raiseEpochs(p, []store.Conference{c}, nil)
			if !fault.Planted(fault.EpochUnchecked) {
				p.require("(SELECT epoch FROM room_epoch WHERE room_id = $1) <= $2", c.RoomID, int64(c.Epoch))
			}
			supersede(p, []store.Conference{c})
		}
		rows := [][]any{conferenceRow(c)}
		p.referToAccounts("conference", columnNames(conferenceColumns), rows)
		// Two nodes may tell of it at once: its own, and one that has a stay in it.
		p.insert("conference", conferenceColumns, "ON CONFLICT (id) DO NOTHING", rows)
		err := r.run(ctx, p)
		switch {
		case errors.Is(err, errGuard):
			return fmt.Errorf("%w: epoch %d; the room has had a higher epoch", store.ErrStaleEpoch, c.Epoch)
		case s.dialect.classify(err) == uniqueViolation:
			return fmt.Errorf("%w: the room has an open conference of epoch %d; end it, or use a higher epoch", store.ErrConflict, c.Epoch)
		}
		return err
	})
}

func (s *Store) RoomEpoch(ctx context.Context, room store.RoomID) (uint64, error) {
	var epoch uint64
	err := s.query(ctx, "epoch of room "+string(room), func(q querier) error {
		err := q.QueryRowContext(ctx, "SELECT epoch FROM room_epoch WHERE room_id = $1", room).Scan(&epoch)
		if errors.Is(err, sql.ErrNoRows) {
			return nil
		}
		return err
	})
	return epoch, err
}

func (s *Store) HighestEpoch(ctx context.Context) (uint64, error) {
	epoch, err := find(ctx, s, "highest epoch of all rooms", scanValue[int64], "SELECT COALESCE(MAX(epoch), 0) FROM room_epoch")
	return uint64(epoch), err
}

func (s *Store) CloseConference(ctx context.Context, id store.ConferenceID, at time.Time, reason string) error {
	return s.deliver(ctx, "close conference "+string(id), store.Batch{Closed: []store.ConferenceEnd{{ID: id, At: at, Reason: reason}}})
}

func (s *Store) Conference(ctx context.Context, sc store.Scope, id store.ConferenceID) (store.Conference, error) {
	var w where
	w.and("id = ?", id).roomScope(sc, "room_id", ofAccount)
	return find(ctx, s, "conference "+string(id), scanConference, "SELECT "+conferenceColumns+" FROM conference"+w.text(), w.args...)
}

func (s *Store) ListConferences(ctx context.Context, sc store.Scope, room store.RoomID, ended bool, p store.Page) ([]store.Conference, error) {
	var w where
	scoped := room == "" || sc.Owner() != "" // a room is of one customer: see narrowest
	if scoped {
		w.roomScope(sc, "room_id", ofAccount)
	}
	named(&w, "room_id", room)
	if !ended {
		w.is("ended_at = 0")
	}
	w.conferencesOf(p, sc)
	found, err := list(ctx, s, "list conferences", scanConference, conferenceColumns, "conference", w, p)
	return slices.DeleteFunc(found, func(c store.Conference) bool { return !scoped && !sc.Covers(c.CustomerID, c.AccountID) }), err
}

func (s *Store) ConferencesNamed(ctx context.Context, sc store.Scope, room string, p store.Page) ([]store.Conference, error) {
	var w where
	w.is("ended_at = 0").roomScope(sc, "room_id", ofAccount)
	w.conferencesOf(p, sc)
	return listNamed(ctx, s, fmt.Sprintf("conferences of rooms called %q", room), scanConference, conferenceColumns, "conference", w, "room_name", room, p)
}

// conferencesOf adds the conditions of a page.
func (w *where) conferencesOf(p store.Page, sc store.Scope) {
	if p.WithoutCalls {
		w.is("two_party = 0")
	}
	w.search(p.Search, sc, "conference", inRoomName)
}

const eventColumns = "conference_id, seq, at, kind, participant_id, actor, detail"

func scanEvent(r scanner) (e store.ConferenceEvent, err error) {
	var detail string
	err = r.Scan(&e.ConferenceID, &e.Seq, instant{&e.At}, &e.Kind, &e.ParticipantID, &e.By, &detail)
	e.Detail = object(detail)
	return e, err
}

func (s *Store) AppendConferenceEvents(ctx context.Context, events []store.ConferenceEvent) error {
	return s.deliver(ctx, "record conference events", store.Batch{Events: events})
}

func insertEvents(p *pipeline, events []store.ConferenceEvent) {
	var all [][]any
	for _, e := range events {
		all = append(all, []any{e.ConferenceID, e.Seq, micros(e.At), e.Kind, e.ParticipantID, e.By, string(e.Detail)})
	}
	p.insert("conference_event", eventColumns, "ON CONFLICT (conference_id, seq) DO NOTHING", all)
}

func (s *Store) ConferenceEvents(ctx context.Context, sc store.Scope, id store.ConferenceID, until time.Time) ([]store.ConferenceEvent, error) {
	if _, err := s.Conference(ctx, sc, id); err != nil {
		return nil, err
	}
	var w where
	w.and("conference_id = ?", id)
	if !until.IsZero() {
		w.and("at <= ?", micros(until))
	}
	return all(ctx, s, "history of conference "+string(id), scanEvent, "SELECT "+eventColumns+" FROM conference_event"+w.text()+" ORDER BY seq", w.args...)
}

func (s *Store) ConferenceEventsAfter(ctx context.Context, sc store.Scope, id store.ConferenceID, seq int64, limit int) ([]store.ConferenceEvent, error) {
	if _, err := s.Conference(ctx, sc, id); err != nil {
		return nil, err
	}
	return all(ctx, s, "history of conference "+string(id), scanEvent, "SELECT "+eventColumns+" FROM conference_event WHERE conference_id = $1 AND seq > $2 ORDER BY seq LIMIT $3", id, seq, limit)
}
