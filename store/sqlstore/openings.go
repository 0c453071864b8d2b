package sqlstore

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// The focus of a conference and each node with a stay in it report it, and a room's next conference may be reported
// by another node first. So these statements give the same rows in any order, and need no guards. The room's row in
// room_epoch serializes them.

// openings are the conferences that a batch opens, closes, or has stays in.
type openings struct {
	reported map[store.ConferenceID]store.Conference
	known    map[store.ConferenceID]store.RoomID // to the database
}

func reportedConferences(b store.Batch) map[store.ConferenceID]store.Conference {
	reported := map[store.ConferenceID]store.Conference{}
	report := func(c *store.Conference) {
		if c != nil {
			reported[c.ID] = *c
		}
	}
	for _, s := range b.Stays {
		report(s.Participant.Opened)
	}
	for _, s := range b.Refused {
		report(s.Opened)
	}
	for _, m := range b.Moves {
		report(m.Opened)
	}
	for _, c := range b.Opened {
		report(&c)
	}
	return reported
}

func readConferences(p *pipeline, b store.Batch) openings {
	o := openings{reportedConferences(b), map[store.ConferenceID]store.RoomID{}}
	ids := slices.Collect(maps.Keys(o.reported))
	for _, end := range b.Closed {
		ids = append(ids, end.ID)
	}
	if b.CreateStays {
		for _, x := range b.Ends {
			ids = append(ids, x.ConferenceID)
		}
	}
	queryAmong(p, func(r scanner) error {
		var id store.ConferenceID
		var room store.RoomID
		err := r.Scan(&id, &room)
		o.known[id] = room
		return err
	}, "SELECT id, room_id FROM conference WHERE id", ids)
	return o
}

func (o openings) write(p *pipeline, b store.Batch, receipt *store.Receipt) error {
	ends := map[store.ConferenceID]store.ConferenceEnd{}
	var rooms []store.RoomID
	for _, end := range slices.Backward(b.Closed) { // the first end counts
		room, known := o.known[end.ID]
		if _, told := o.reported[end.ID]; !known && !told {
			return fmt.Errorf("conference %s: %w", end.ID, store.ErrNotFound)
		}
		ends[end.ID] = end
		if known {
			rooms = append(rooms, room)
		}
	}
	var fresh []store.Conference
	for id, c := range o.reported {
		if _, known := o.known[id]; !known {
			fresh = append(fresh, c)
		}
	}
	slices.SortFunc(fresh, byRoomAndEpoch)
	raiseEpochs(p, fresh, rooms)
	closeConferences(p, ends)
	supersede(p, fresh)
	insertConferences(p, inSuccession(fresh, ends))

	own := map[store.ConferenceID]bool{}
	for _, c := range b.Opened {
		own[c.ID] = true
	}
	var orphans [][]any // their focus may have lost its disk, and then nobody else ends them
	for _, c := range fresh {
		if !own[c.ID] {
			orphans = append(orphans, []any{c.ID})
			endIfPruned(p, c)
		}
	}
	p.each("id", orphans, endWithItsRun+"WHERE id IN (SELECT id FROM v) AND "+runIsOver)
	queryAmong(p, func(r scanner) error {
		id, err := scanValue[store.ConferenceID](r)
		receipt.Superseded = append(receipt.Superseded, id)
		return err
	}, "SELECT id FROM conference WHERE end_reason = 'superseded' AND id", slices.Collect(maps.Keys(own)))
	return nil
}

func byRoomAndEpoch(a, b store.Conference) int {
	return cmp.Or(cmp.Compare(a.RoomID, b.RoomID), cmp.Compare(a.Epoch, b.Epoch), cmp.Compare(a.ID, b.ID))
}

// fenced reports whether a conference competes with others of its room.
func fenced(c store.Conference) bool { return c.Kind == store.KindMain && c.EndedAt.IsZero() }

// raiseEpochs records the epochs of conferences that are not known yet, and locks their rooms and the other ones.
func raiseEpochs(p *pipeline, conferences []store.Conference, rooms []store.RoomID) {
	highest := map[store.RoomID][]any{}
	for _, room := range rooms {
		highest[room] = []any{room, int64(0), ""}
	}
	for _, c := range conferences {
		epoch := int64(0)
		if fenced(c) {
			epoch = int64(c.Epoch)
		}
		if row := highest[c.RoomID]; row == nil || row[1].(int64) < epoch {
			highest[c.RoomID] = []any{c.RoomID, epoch, c.ID}
		}
	}
	var rows [][]any
	for _, room := range slices.Sorted(maps.Keys(highest)) {
		if slices.Contains(rooms, room) {
			highest[room][2] = ""
		}
		rows = append(rows, highest[room])
	}
	p.each("room_id, epoch, unless_known", rows, `INSERT INTO room_epoch (room_id, epoch)
		SELECT room_id, epoch FROM v WHERE NOT EXISTS (SELECT 1 FROM conference WHERE id = v.unless_known) ORDER BY room_id
		ON CONFLICT (room_id) DO UPDATE SET epoch = excluded.epoch WHERE room_epoch.epoch < excluded.epoch`)
}

// closeConferences ends conferences. One that its successor has closed gets its true end, if that was earlier.
func closeConferences(p *pipeline, ends map[store.ConferenceID]store.ConferenceEnd) {
	var rows [][]any
	for _, end := range ends {
		rows = append(rows, []any{end.ID, micros(end.At), end.Reason})
	}
	p.each("id, at, reason", rows, `UPDATE conference
		SET ended_at = CASE WHEN ended_at = 0 OR v.at < ended_at THEN v.at ELSE ended_at END, end_reason = v.reason
		FROM v WHERE conference.id = v.id AND conference.id IN (SELECT id FROM v)
		AND (ended_at = 0 OR end_reason = 'superseded' AND (v.at <= ended_at OR v.reason IN ('drain', 'moved')))`)
}

// supersede closes the open main conferences that have lower epochs than these, which are sorted by room and epoch.
func supersede(p *pipeline, conferences []store.Conference) {
	var rows [][]any
	for _, c := range conferences {
		epoch := int64(c.Epoch)
		if fault.Planted(fault.EpochUnchecked) {
			epoch = math.MaxInt64
		}
		switch last := len(rows) - 1; {
		case !fenced(c):
		case last >= 0 && rows[last][0] == c.RoomID:
			rows[last][1] = epoch
		default:
			rows = append(rows, []any{c.RoomID, epoch, micros(c.StartedAt), c.ID})
		}
	}
	p.each("room_id, epoch, at, id", rows, `UPDATE conference SET ended_at = v.at, end_reason = 'superseded'
		FROM v WHERE conference.room_id = v.room_id AND conference.room_id IN (SELECT room_id FROM v)
		AND kind = 'main' AND ended_at = 0 AND conference.epoch < v.epoch AND conference.id <> v.id`)
}

// inSuccession applies the ends to new conferences, which are sorted by room and epoch, and leaves each room one open main
// conference at most.
func inSuccession(conferences []store.Conference, ends map[store.ConferenceID]store.ConferenceEnd) []store.Conference {
	conferences = slices.Clone(conferences)
	var open *store.Conference
	for i := range conferences {
		c := &conferences[i]
		competes := fenced(*c)
		if end, closed := ends[c.ID]; closed && c.EndedAt.IsZero() {
			c.EndedAt, c.EndReason = end.At, end.Reason
		}
		switch rival := open != nil && open.RoomID == c.RoomID; {
		case !competes:
			continue
		case rival && open.Epoch < c.Epoch:
			open.EndedAt, open.EndReason, open = c.StartedAt, store.EndSuperseded, nil
		case rival && c.EndedAt.IsZero():
			c.EndedAt, c.EndReason = c.StartedAt, store.EndSuperseded
		}
		if c.EndedAt.IsZero() {
			open = c
		}
	}
	return conferences
}

// insertConferences adds conferences, after raiseEpochs and supersede. One that has lost to another is added as it
// would be had it come first: superseded when the next one began. Ids begin with the time, which bounds that search.
func insertConferences(p *pipeline, conferences []store.Conference) {
	var rows [][]any
	for _, c := range conferences {
		rows = append(rows, conferenceRow(c))
	}
	p.referToAccounts("conference", columnNames(conferenceColumns), rows)
	stale := "v.epoch < (SELECT epoch FROM room_epoch WHERE room_id = v.room_id) OR"
	if fault.Planted(fault.EpochUnchecked) {
		stale = ""
	}
	lost := `v.kind = 'main' AND v.ended_at = 0 AND (` + stale + ` EXISTS (SELECT 1 FROM conference
		WHERE room_id = v.room_id AND kind = 'main' AND ended_at = 0))`
	next := `(SELECT MIN(started_at) FROM conference
		WHERE room_id = v.room_id AND id > v.id AND kind = 'main' AND epoch > v.epoch AND started_at > v.started_at)`
	p.each(conferenceColumns, rows, "INSERT INTO conference ("+conferenceColumns+") SELECT "+
		strings.TrimSuffix(conferenceColumns, "ended_at, end_reason")+`
		CASE WHEN `+lost+` THEN COALESCE(`+next+`, v.started_at) ELSE v.ended_at END,
		CASE WHEN `+lost+` THEN 'superseded' ELSE v.end_reason END
		FROM v WHERE NOT EXISTS (SELECT 1 FROM conference WHERE id = v.id) ON CONFLICT (id) DO NOTHING`)
}
