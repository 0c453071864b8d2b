package sqlstore

import (
	"context"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

const (
	roomOwners   = "room_owner"
	ownerColumns = "room_id, person_id"

	// deleteUnusedOwner forgets the owner of a removed room that has left nothing to own.
	deleteUnusedOwner = `DELETE FROM room_owner WHERE room_id = $1 AND NOT EXISTS (SELECT 1 FROM conference WHERE room_id = $1)
		AND NOT EXISTS (SELECT 1 FROM recording WHERE room_id = $1) AND NOT EXISTS (SELECT 1 FROM transcript WHERE room_id = $1)`
)

type roomOwner struct {
	room   store.RoomID
	person store.PersonID
}

// ownerDraft is the part of a draft that implements store.RoomOwners.
type ownerDraft struct {
	d        *draft
	owners   *table[roomOwner]
	byPerson *index[roomOwner]
	links    *table[store.RecordingLink]
}

func newOwnerDraft(d *draft) *ownerDraft {
	t := newTable(d, roomOwners, ownerColumns, func(r scanner) (o roomOwner, err error) {
		err = r.Scan(&o.room, &o.person)
		return o, err
	}, "room_id", func(o roomOwner) key { return keyOf(o.room) })
	t.values = func(o roomOwner) []any { return []any{o.room, o.person} }
	links := newTable(d, recordingLinkTable, recordingLinkColumns, scanRecordingLink, "id",
		func(l store.RecordingLink) key { return keyOf(l.ID) })
	links.values = recordingLinkRow
	return &ownerDraft{d, t, t.index("person_id", "", func(o roomOwner) key { return keyOf(o.person) }), links}
}

// seesRoom reports whether a scope may change a room.
func (p *ownerDraft) seesRoom(sc store.Scope, r store.Room) bool {
	if sc.Owner() == "" {
		return visible(sc, r.CustomerID)
	}
	o, _ := p.owners.get(keyOf(r.ID))
	return o.person == sc.Owner() && r.CustomerID == sc.CustomerID
}

func (p *ownerDraft) personOf(c store.CustomerID, id store.PersonID) (store.Person, bool) {
	const query = "SELECT " + personColumns + " FROM person WHERE id = $1 AND customer_id = $2"
	return firstOf(slices.Values(recall(p.d.memo, scanPerson, query, id, c)))
}

func (p *ownerDraft) RoomOwner(_ context.Context, r store.Room) (owner store.Person) {
	if o, found := p.owners.get(keyOf(r.ID)); found {
		owner, _ = p.personOf(r.CustomerID, o.person)
	}
	return owner
}

func (p *ownerDraft) SetRoomOwner(ctx context.Context, r store.Room, id store.PersonID) error {
	var old roomOwner
	if p.d.rooms.stored[keyOf(r.ID)] != nil { // a new room has another id in each pass, so no read of it would be the last
		old, _ = p.owners.get(keyOf(r.ID))
	}
	switch id {
	case old.person:
		return nil
	case "":
		p.owners.set(keyOf(r.ID), nil)
	default:
		owned := recall(p.d.memo, scanValue[string], "SELECT id FROM room_owner JOIN room ON id = room_id WHERE person_id = $1", id)
		person, found := p.personOf(r.CustomerID, id)
		if !found {
			return failed(store.ErrNotFound, "person %s", id)
		}
		if len(owned) >= store.MaxOwnedRooms {
			return refusal.Mark(fmt.Errorf("%w: %s has %d rooms, which is the limit; remove those of past meetings, whose recordings stay",
				store.ErrConflict, person.Name, len(owned)), "", "owns-rooms", "name", person.Name)
		}
		p.owners.put(roomOwner{r.ID, id})
	}
	p.d.record(ctx, store.Ownership{Room: r, Owner: old.person}, store.Ownership{Room: r, Owner: id}, rooms, string(r.ID))
	return nil
}

func (p *ownerDraft) ReleaseRooms(ctx context.Context, id store.PersonID) (existing []store.Room) {
	p.revokeLinks(ctx, id)
	for o := range p.byPerson.rows(keyOf(id)) {
		p.owners.set(keyOf(o.room), nil)
		p.d.notes = append(p.d.notes, note{entity: rooms, name: string(o.room)})
		if r, found := p.d.rooms.get(keyOf(o.room)); found {
			existing = append(existing, r)
		}
	}
	return existing
}

// revokeLinks revokes those to a person's recordings, by which it could still watch them.
func (p *ownerDraft) revokeLinks(ctx context.Context, owner store.PersonID) {
	for _, id := range recall(p.d.memo, scanValue[string], `SELECT l.id FROM room_owner o JOIN recording r ON r.room_id = o.room_id
		JOIN recording_link l ON l.recording_id = r.id WHERE o.person_id = $1`, owner) {
		if link, found := p.links.get(keyOf(id)); found {
			p.links.set(keyOf(id), nil)
			p.d.record(ctx, link, nil, recordingLinkTable)
		}
	}
}
