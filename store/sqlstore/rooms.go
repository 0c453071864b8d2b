package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// roomFields binds the columns of the table room to r.
func roomFields(r *store.Room) fields {
	return fields{
		{"id", &r.ID},
		{"customer_id", &r.CustomerID},
		{"account_id", &r.AccountID},
		{"name", &r.Name},
		{"code_space", &r.CodeSpace},
		{"host_code", &r.HostCode},
		{"guest_code", &r.GuestCode},
		{"home_site", &r.HomeSite},
		{"moderated", &r.Moderated},
		{"end_grace_us", span{&r.EndGrace, time.Microsecond}},
		{"lost_grace_us", span{&r.LostGrace, time.Microsecond}},
		{"max_participants", &r.MaxParticipants},
		{"guest_role", &r.GuestRole},
		{"entry_sound", &r.EntrySound},
		{"exit_sound", &r.ExitSound},
		{"announce_count", &r.AnnounceCount},
		{"lobby", &r.Lobby},
		{"music", &r.Music},
		{"keys", asJSON{&r.Keys}},
		{"language", &r.Language},
		{"version", &r.Version},
		{"created_at", instant{&r.CreatedAt}},
		{"updated_at", instant{&r.UpdatedAt}},
		{"record_mode", &r.Recording.Mode},
		{"record_format", &r.Recording.Format},
		{"record_tracks", &r.Recording.Tracks},
		{"record_silent", &r.Recording.Silent},
		{"record_retention", &r.Recording.Retention},
		{"calls", words{&r.Calls}},
		{"call_back", &r.CallBack},
		{"schedule", asJSON{&r.Schedule}},
		{"after_cut", &r.AfterCut},
		{"video", &r.Video},
		{"max_video_senders", &r.MaxVideoSenders},
		{"interpretation", words{&r.Interpretation}},
		{"captions", &r.Captions},
		{"run_over", &r.RunOver},
		{"alone_timeout_us", span{&r.AloneTimeout, time.Microsecond}},
		{"chat_history", &r.ChatHistory},
	}
}

var roomColumns = roomFields(new(store.Room)).columns()

// scanRoom reads roomColumns, and any further columns into extra.
func scanRoom(row scanner, extra ...any) (r store.Room, err error) {
	err = roomFields(&r).scan(row, extra...)
	return r, err
}

func scanPlainRoom(row scanner) (store.Room, error) { return scanRoom(row) }

func roomRow(r store.Room) []any { return roomFields(&r).arguments() }

func (s *Store) CreateRoom(ctx context.Context, r store.Room, codeDigits int) (store.Room, error) {
	return draftResult(ctx, s, fmt.Sprintf("create room %q", r.Name), func(d *draft) (store.Room, error) {
		return d.CreateRoom(ctx, r, codeDigits)
	})
}

func (s *Store) Room(ctx context.Context, sc store.Scope, id store.RoomID) (r store.Room, err error) {
	var w where
	w.and("id = ?", id).roomScope(sc, "id", ofAccount)
	return find(ctx, s, "room "+string(id), scanPlainRoom, "SELECT "+roomColumns+" FROM room"+w.text(), w.args...)
}

func (s *Store) OwnerPhone(ctx context.Context, id store.RoomID) (store.OwnerPhone, error) {
	owner, err := find(ctx, s, "owner of room "+string(id), func(r scanner) (o store.OwnerPhone, err error) {
		err = r.Scan(&o.Person, &o.UserKey)
		return o, err
	}, "SELECT o.person_id, COALESCE(p.user_key, '') FROM room_owner o LEFT JOIN person p ON p.id = o.person_id WHERE o.room_id = $1", id)
	if errors.Is(err, store.ErrNotFound) {
		return store.OwnerPhone{}, nil
	}
	return owner, err
}

func (s *Store) ListRooms(ctx context.Context, sc store.Scope, p store.Page) ([]store.Room, error) {
	var w where
	w.roomScope(sc, "id", ofAccount)
	w.search(p.Search, sc, "room", inRoom)
	return list(ctx, s, "list rooms", scanPlainRoom, roomColumns, "room", w, p)
}

func (s *Store) RoomsNamed(ctx context.Context, sc store.Scope, name string, p store.Page) ([]store.Room, error) {
	var w where
	w.roomScope(sc, "id", ofAccount)
	w.search(p.Search, sc, "room", inRoom)
	return listNamed(ctx, s, fmt.Sprintf("rooms called %q", name), scanPlainRoom, roomColumns, "room", w, "name", name, p)
}

func (s *Store) UpdateRoom(ctx context.Context, sc store.Scope, r store.Room) (store.Room, error) {
	return draftResult(ctx, s, "change room "+string(r.ID), func(d *draft) (store.Room, error) {
		return d.UpdateRoom(ctx, sc, r)
	})
}

func (s *Store) DeleteRoom(ctx context.Context, sc store.Scope, id store.RoomID) error {
	return s.transact(ctx, "remove room "+string(id), func(q tx) error {
		q.watch(ctx, rooms, "id", id)
		q.watch(ctx, "room_code", "room_id", id)
		q.watch(ctx, roomOwners, "room_id", id)
		q.watch(ctx, accessNumbers, "room_id", id)
		var w where
		w.and("id = ?", id).roomScope(sc, "id", ofAccount)
		var old []store.Room
		var open []string
		var numbers []store.AccessNumber
		read := s.newPipeline()
		read.query(collect(&old, scanPlainRoom), "SELECT "+roomColumns+" FROM room"+w.text(), w.args...)
		read.query(collect(&open, scanValue[string]), "SELECT id FROM conference WHERE room_id = $1 AND ended_at = 0", id)
		read.query(collect(&numbers, scanNumber), "SELECT "+numberColumns+" FROM access_number WHERE room_id = $1", id)
		switch err := q.run(ctx, read); {
		case err != nil:
			return err
		case len(old) == 0:
			return q.gone(store.ErrNotFound)
		case len(open) > 0:
			return refusal.Mark(fmt.Errorf("%w: it has an active conference; end it first", store.ErrInUse), "", "conference-active")
		}
		counts := countChanges{}
		for _, n := range numbers { // they will ask for codes
			changed(q, accessNumbers, n.ID)
			if n.CustomerID == "" {
				counts.add(countOwner{room: string(id)}, 0, -1)
			}
		}
		changed(q, rooms, id)
		if err := auditChange(ctx, q, old[0], nil); err != nil {
			return err
		}
		return s.finish(ctx, q, func(p *pipeline) {
			counts.write(p, fault.Clock().Now())
			p.exec("DELETE FROM room WHERE id = $1", id)
			p.exec("DELETE FROM room_code WHERE room_id = $1", id)
			p.exec(deleteUnusedOwner, id)
		})
	})
}

func scanPair(r scanner) (pair [2]string, err error) {
	err = r.Scan(&pair[0], &pair[1])
	return pair, err
}
