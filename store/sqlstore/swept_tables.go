package sqlstore

import (
	"fmt"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// sweptTable says how a [sweep] finds and prunes the rows of a table. Its texts are SQL.
type sweptTable struct {
	name string
	// The index is on (owner, time, id), and has the rows that meet among. With byID it lacks the time, with which ids begin.
	owner, time, among string
	byID               bool

	customer string
	ended    string // when the row's period begins; 0: it is in use
	rows     string // the cost of pruning it, in deleted rows
	parties  string // a text with its numbers, for holds

	prune func(p *pipeline, ids []string)
	// trim prunes some of the rows that depend on one, if they are too many for a batch.
	trim func(p *pipeline, id string, rows int)
}

// abandonedAfter is when a call without a recorded end counts as ended: a late record may have brought it back after it was pruned.
// One that does run for so long loses only expired steps, because each write of a trace inserts the call.
const abandonedAfter = 30 * 24 * time.Hour

const (
	callRows    = "3 + (SELECT COUNT(*) FROM call_step WHERE call_id = call.id)"
	callParties = "from_user || ',' || to_user"
	stayParties = "caller || ',' || called"
	// unsettledStays is an aggregate, so that no planner searches the open stays of all conferences.
	unsettledStays = "(SELECT COUNT(CASE WHEN left_at = 0 THEN 1 END) FROM participant WHERE conference_id = conference.id)"
	// withoutParties anonymizes a stay or a usage record.
	withoutParties = "caller = '', called = '', user_key = '', user_name = ''"
	// detachStays keeps the rows, by which a late or repeated record of a stay is charged once, or corrects a provisional one.
	detachStays = "UPDATE participant SET conference_id = NULL, " + withoutParties + " WHERE left_at <> 0 AND "
)

var sweptTables = map[store.Expirable]sweptTable{
	store.ExpireUnauthorized: {name: "call", owner: "direction", time: "ended_at",
		among:    "ended_at <> 0 AND direction <> 'out' AND customer_id || user_key IN ('', '@')",
		customer: "customer_id", ended: "ended_at", rows: callRows, parties: callParties, prune: deleteCalls, trim: trimCall},
	store.ExpireTraces: {name: "call", owner: "customer_id", time: "started_at", among: "TRUE", customer: "customer_id",
		ended: fmt.Sprintf("CASE WHEN ended_at = 0 THEN started_at + %d ELSE ended_at END", abandonedAfter.Microseconds()),
		rows:  callRows, parties: callParties + " || ',' || " + usersParties, prune: deleteCalls, trim: trimCall},
	store.ExpireHistories: {name: "conference", owner: "customer_id", time: "started_at", among: "TRUE", byID: true,
		customer: "customer_id", ended: "CASE WHEN " + unsettledStays + " = 0 THEN ended_at ELSE 0 END",
		rows: `3 + COALESCE((SELECT MAX(seq) FROM conference_event WHERE conference_id = conference.id), 0)
			+ 2 * (SELECT COUNT(*) FROM participant WHERE conference_id = conference.id)`,
		parties: "room_name || ',' || COALESCE((SELECT string_agg(" + stayParties + `, ',') FROM participant
			WHERE conference_id = conference.id), '') || ',' || ` + roomsParties,
		prune: deleteConferences, trim: trimConference},
	store.ExpireStays: {name: "participant", owner: "customer_id", time: "left_at",
		among:    "left_at <> 0 AND COALESCE(conference_id, '') = '' AND caller || called || user_key || user_name <> ''",
		customer: "customer_id", ended: "left_at", rows: "4", parties: stayParties,
		prune: func(p *pipeline, ids []string) { execFor(p, ids, detachStays+"id %s") }},
	store.ExpireUsageRecords: {name: "xdr", owner: "customer_id", time: "recorded_at", among: "anonymized = 0", customer: "customer_id",
		ended: "CASE WHEN corrected_ended_at > ended_at THEN corrected_ended_at ELSE ended_at END", rows: "8",
		parties: stayParties, prune: expireRecords},
	// The row stays, because it keeps a site's next leader from sending the event again.
	store.ExpireDeliveries: {name: "webhook_event", owner: "webhook_id", time: "ended_at", among: "ended_at <> 0 AND data <> '{}'",
		customer: "(SELECT customer_id FROM webhook WHERE webhook.id = webhook_id)", ended: "ended_at", rows: "4", parties: "data",
		prune: func(p *pipeline, ids []string) { execFor(p, ids, "UPDATE webhook_event SET data = '{}' WHERE id %s") }},
}

// execFor adds a statement whose one %s stands for "IN (ids)".
func execFor(p *pipeline, ids []string, format string) {
	for part := range divide(ids, p.parameters, p.fewSizes) {
		_, args := among("", part)
		p.exec(fmt.Sprintf(format, "IN "+p.tuples(1, len(part))), args...)
	}
}

func deleteCalls(p *pipeline, ids []string) {
	execFor(p, ids, "DELETE FROM call_step WHERE call_id %s")
	execFor(p, ids, "DELETE FROM call WHERE id %s")
	p.exec("UPDATE pruning SET last_call = $1 WHERE last_call < $1", slices.Max(ids))
}

func trimCall(p *pipeline, id string, rows int) {
	p.exec("DELETE FROM call_step WHERE call_id = $1 AND seq IN (SELECT seq FROM call_step WHERE call_id = $1 ORDER BY seq DESC LIMIT $2)", id, rows)
}

// deleteConferences fails on a foreign key if one of them has got an open stay meanwhile.
func deleteConferences(p *pipeline, ids []string) {
	// Each two-party call has a room id of its own, whose epoch goes with its last conference.
	execFor(p, ids, `DELETE FROM room_epoch WHERE (room_id, epoch) IN (SELECT room_id, epoch FROM conference WHERE kind = 'main' AND id %s)
		AND NOT EXISTS (SELECT 1 FROM room WHERE room.id = room_epoch.room_id)`)
	lockRows(p, "conference", "id", ids)
	execFor(p, ids, "DELETE FROM conference_event WHERE conference_id %s")
	execFor(p, ids, detachStays+"conference_id %s")
	execFor(p, ids, "DELETE FROM conference WHERE id %s")
	p.exec("UPDATE pruning SET last_conference = $1 WHERE last_conference < $1", slices.Max(ids))
}

// trimConference begins with the last events, so that the rest can still be replayed.
func trimConference(p *pipeline, id string, rows int) {
	p.exec(`DELETE FROM conference_event WHERE conference_id = $1
		AND seq > (SELECT MAX(seq) FROM conference_event WHERE conference_id = $1) - $2`, id, rows)
	p.exec(detachStays+"id IN (SELECT id FROM participant WHERE conference_id = $1 LIMIT $2)", id, rows/2)
}

// chargedServices are those of usage records.
var chargedServices = []store.Service{store.ServiceConferencing, store.ServiceIncoming, store.ServiceOutgoing, store.ServiceVideo,
	store.ServiceTranscription}

// expireRecords anonymizes usage records and their ledger entries. It keeps only the names of stored rooms: others may have numbers.
func expireRecords(p *pipeline, ids []string) {
	execFor(p, ids, "UPDATE xdr SET anonymized = 1, "+withoutParties+`,
		room_name = COALESCE((SELECT xdr.room_name FROM room WHERE room.id = xdr.room_id), '') WHERE id %s`)
	// Only the reasons of earlier releases say more than the service.
	var cases string
	for _, s := range chargedServices {
		cases += fmt.Sprintf(" WHEN '%s' THEN '%s'", s, s.Reason())
	}
	plain := "(SELECT CASE service" + cases + " ELSE service END FROM xdr WHERE xdr.id = xdr_id)"
	clearReasons := "UPDATE ledger_entry SET reason = " + plain + " WHERE reason <> " + plain + " AND "
	execFor(p, ids, clearReasons+"kind = 'usage' AND xdr_id <> '' AND xdr_id %s")
	// No index leads from a record to its correction, but they have the same time.
	execFor(p, ids, clearReasons+`id IN (SELECT entry.id FROM xdr CROSS JOIN ledger_entry AS entry WHERE xdr.id %s AND corrected_at > 0
		AND entry.account_id = xdr.account_id AND entry.at = corrected_at AND entry.xdr_id = xdr.id)`)
}
