package sqlstore

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

// personalTable says how the rows of a subject are found in a table, and what becomes of them. Its texts are SQL, in which the table
// is t. An empty expression has no value.
type personalTable struct {
	kind         string // what users call its rows
	packed       bool   // each row has many records: see packedSteps
	name, joins  string
	key          string // the columns of the primary key; empty: id
	order        string // of an index, also after customer; empty: the key
	orderInScope string // replaces order when all rows of one customer are read
	byTime       bool   // order begins with a time, and otherwise with the same UUIDv7 as the key

	customer string
	// shared rows have no customer. An operator's erasure of a number or a user reaches them, and none counts them.
	shared bool
	// at decides whether a row is older than an erasure. began and ended are the period in which it can change; by default, at.
	at, began, ended string
	isCall           bool

	// A row is the subject's own if party is its number or name, or user its key. Other rows may only mention it.
	party, user string
	// gone is not 0 if the row has been removed, and only awaits its deletion.
	gone string
	// orphan is not 0 if the row's party has been erased before the row arrived. Later passes erase its own columns.
	orphan string
	// attendees selects more parties of the rows whose ids are in %s: see personalScan.addAttendees.
	attendees []string
	// withheld is a number that only operators may read. With masked, they alone may search the row's texts.
	withheld, masked string
	// reserved is not 0 in the operator's own entries, which nobody else may change.
	reserved string
	// evidence is set if the protection period and holds keep its rows. parties is then a text with the numbers of a row's call.
	evidence store.Expirable
	parties  string

	// prose is not 0 if the row's texts have no usernames, which may be any word or amount, but at most display names.
	prose string

	erased erasedColumns
	// scrub replaces the search for any mention in the texts, if their structure says where a party can be.
	scrub func(s personal.Subject, row personalRow, column, value string) string
	// remove replaces all that for its own rows.
	remove func(p *pipeline, key []any, now time.Time)

	// load reads rows for an export; nil: other tables have the same data.
	load personalLoader
	// label names a row of the configuration, or the kind of an audit entry's object or author.
	label string
}

// id is unique among recordTables. An erasure stores it as its position.
func (t personalTable) id() string {
	if t.packed {
		return "packed-" + t.kind
	}
	return t.kind
}

// erasedColumns are lists of columns, by the condition of their erasure.
type erasedColumns struct {
	names     string // if they are the subject's number or name
	texts     string // as far as they mention it
	own       string // in its own rows
	documents string // in its own rows, as far as they name anybody
}

const (
	remoteParty   = "CASE WHEN c.direction = 'out' THEN c.to_user ELSE c.from_user END"
	withheldParty = "CASE WHEN c.concealed = 1 THEN " + remoteParty + " END"

	// These are about the stay p, and its call c, which may have expired.
	callOfStay   = " LEFT JOIN call c ON c.id = p.call_id"
	stayParty    = "COALESCE(" + remoteParty + ", p.caller)"
	withheldStay = "CASE WHEN p.concealed = 1 OR c.concealed = 1 THEN " + stayParty + " END"

	// These rows are the operator's evidence about money, which a customer may not blank.
	manualEntry  = "CASE WHEN t.xdr_id = '' THEN 1 ELSE 0 END"
	auditOfBooks = "CASE WHEN t.kind IN ('account', 'customer', 'tariff', 'product') THEN 1 ELSE 0 END"
	// An author without a customer is an operator or a reseller. A failed sign-in has no author.
	byOperator     = "t.token_customer_id = '' AND t.who || t.token_id <> ''"
	operatorsAudit = auditOfBooks + " + CASE WHEN " + byOperator + " THEN 1 ELSE 0 END"

	// An attendee's stay overlaps the recording t.
	attendee      = "c.user_key, " + withheldStay + " FROM recording t JOIN recording_segment g ON g.recording_id = t.id "
	whileRecorded = " WHERE t.id IN (%s) AND (COALESCE(p.left_at, 0) = 0 OR p.left_at >= t.started_at)" +
		" AND (t.stopped_at = 0 OR t.stopped_at >= "
)

// recordTables are in the order of their erasure: each comes before those by which its rows are recognized.
var recordTables = []personalTable{
	stepRows,
	packedSteps,
	// The files of a recording have its room's name, which for two parties is made of theirs.
	{kind: "recordings", name: "recording", joins: "LEFT JOIN conference f ON f.id = t.conference_id LEFT JOIN room r ON r.id = t.room_id",
		customer: "t.customer_id", at: "t.started_at", began: "COALESCE(f.started_at, t.started_at)", ended: "t.stopped_at",
		party: "CASE WHEN r.id IS NULL THEN t.room_name END", gone: "t.removed_at",
		attendees: []string{
			"SELECT t.id, p.id, p.joined_at, '', " + stayParty + ", " + attendee +
				"JOIN participant p ON p.conference_id = g.conference_id" + callOfStay + whileRecorded + "p.joined_at)",
			// Only the history has those who paid nothing, or whose stay has moved on.
			"SELECT t.id, e.participant_id, e.at, e.detail, " + stayParty + ", " + attendee +
				"JOIN conference_event e ON e.conference_id = g.conference_id AND e.kind IN ('joined', 'returned') " +
				"LEFT JOIN participant p ON p.id = e.participant_id" + callOfStay + whileRecorded + "e.at)",
			// A user behind a hairpin is in another conference.
			"SELECT t.id, '', t.started_at, '', '', t.first_user, '' FROM recording t WHERE t.id IN (%s) AND t.first_user <> ''",
			"SELECT t.id, '', t.started_at, '', '', t.second_user, '' FROM recording t WHERE t.id IN (%s) AND t.second_user <> ''",
		},
		erased: erasedColumns{texts: "room_name, started_by, stopped_by, removed_by", own: "first_user, second_user"},
		remove: eraseRecording, load: onlyOwn(loadRecordings)},
	{kind: "transcript-lines", name: "transcript_line", key: "transcript_id, id", order: "f.id, t.id",
		joins:    "JOIN transcript f ON f.id = t.transcript_id LEFT JOIN participant p ON p.id = t.participant_id" + callOfStay,
		customer: "f.customer_id", at: "COALESCE(c.started_at, t.started_at)", began: "f.started_at", ended: "t.ended_at",
		party: "COALESCE(NULLIF(" + stayParty + ", ''), t.speaker)", user: "c.user_key", withheld: withheldStay,
		erased: erasedColumns{names: "speaker, said"},
		remove: eraseLine, load: onlyOwn(loader(lineColumns, scanLine))},
	{kind: "transcripts", name: "transcript", customer: "t.customer_id", at: "t.started_at",
		erased: erasedColumns{texts: "room_name, started_by"},
		load:   loader(transcriptColumns, scanTranscript)},
	{kind: "history-events", name: "conference_event", key: "conference_id, seq", order: "f.id, t.seq",
		joins:    "JOIN conference f ON f.id = t.conference_id LEFT JOIN participant p ON p.id = t.participant_id" + callOfStay,
		customer: "f.customer_id", at: "COALESCE(c.started_at, t.at)", began: "f.started_at", ended: "t.at",
		party: stayParty, user: "c.user_key", withheld: withheldStay,
		erased: erasedColumns{texts: "actor, detail", documents: "detail"},
		load:   loader(eventColumns, scanEvent)},
	{kind: "conferences", name: "conference", customer: "t.customer_id", at: "t.started_at", ended: "t.ended_at",
		erased: erasedColumns{texts: "room_name"},
		load:   loader(conferenceColumns, scanConference)},
	{kind: "ledger-entries", name: "ledger_entry", orderInScope: "t.account_id, t.id",
		joins:    "JOIN account a ON a.id = t.account_id LEFT JOIN xdr x ON x.id = t.xdr_id",
		customer: "a.customer_id", at: "COALESCE(x.started_at, t.at)", masked: manualEntry, prose: manualEntry, reserved: manualEntry,
		evidence: store.ExpireUsageRecords, parties: stayParties,
		erased: erasedColumns{texts: "reason"},
		load:   loader(entryColumns, scanEntry)},
	{kind: "usage-records", name: "xdr", joins: "LEFT JOIN call c ON c.id = t.call_id", order: "t.ended_at, t.id", byTime: true,
		customer: "t.customer_id", at: "COALESCE(c.started_at, t.started_at)", ended: "t.ended_at", party: "t.user_name", user: "t.user_key",
		withheld: "CASE WHEN t.concealed = 0 THEN '' WHEN t.service = '" + string(store.ServiceOutgoing) + "' THEN t.called ELSE t.caller END",
		evidence: store.ExpireUsageRecords, parties: stayParties,
		erased: erasedColumns{names: "caller, called", texts: "room_name", own: "user_key, user_name"},
		load:   loader(xdrColumns+", "+correctionColumns, scanXDR)},
	{kind: "participants", name: "participant", joins: "LEFT JOIN call c ON c.id = t.call_id",
		customer: "t.customer_id", at: "COALESCE(c.started_at, t.joined_at)", ended: "t.left_at", party: "t.user_name", user: "t.user_key",
		withheld: "CASE WHEN t.concealed = 1 THEN t.caller END",
		erased:   erasedColumns{names: "caller, called", own: "user_key, user_name"}},
	{kind: "calls", name: "call", joins: "JOIN call c ON c.id = t.id", order: "t.started_at, t.id", byTime: true,
		customer: "t.customer_id", at: "t.started_at", ended: "t.ended_at", isCall: true,
		party: remoteParty, user: "t.user_key", withheld: withheldParty,
		evidence: store.ExpireTraces, parties: "t.from_user || ',' || t.to_user",
		erased: erasedColumns{names: "from_user, to_user", own: "sip_call_id, source, user_key"},
		load:   loader(callColumns, scanCall)},
	{kind: "webhook-deliveries", name: "webhook_event", joins: "JOIN webhook w ON w.id = t.webhook_id", orderInScope: "t.webhook_id, t.id",
		customer: "w.customer_id", at: "t.at",
		erased: erasedColumns{texts: "data, error"}},
	// Only users lose their authorship, so that a token cannot erase its own tracks.
	{kind: "audited-requests", name: trailTable, order: "t.at, t.id", byTime: true, customer: "t.customer_id", at: "t.at",
		party: "CASE WHEN t.token_customer_id <> '' AND (t.token_id = '' OR t.kind = 'sip-user' AND t.who = t.object_name) THEN t.who END",
		user:  "t.token_id", reserved: operatorsAudit, label: "CASE WHEN " + byOperator + " THEN 'operator' END",
		erased: erasedColumns{texts: "token_id", own: "who, address"}, scrub: scrubAuthor,
		load: loader(trailColumns, scanTrailEntry)},
	{kind: "audited-changes", name: trailTable, order: "t.at, t.id", byTime: true, customer: "t.customer_id", at: "t.at",
		party: "CASE WHEN t.kind IN ('sip-user', 'callback') THEN t.object_name END",
		user:  "CASE WHEN t.kind IN ('sip-user', 'person') THEN t.object_id END", label: "t.kind",
		masked: auditOfBooks, prose: auditOfBooks, reserved: operatorsAudit,
		erased: erasedColumns{texts: "object_id, object_name, fields"}, scrub: scrubAuditEntry,
		load: loader(trailColumns, scanTrailEntry)},
	{kind: "revisions", name: "revision", shared: true, at: "t.at",
		erased: erasedColumns{texts: "fields, reason"}, scrub: scrubRevision},
}

// configurationTables are in use, so an erasure only names their rows.
var configurationTables = []personalTable{
	{kind: "customer", name: "customer", customer: "t.id", label: "t.name",
		erased: erasedColumns{names: "name, removed_name"}},
	{kind: "account", name: "account", customer: "t.customer_id", label: "t.name",
		erased: erasedColumns{names: "name, removed_name, calls_from, calls_to"}},
	{kind: "SIP user", name: "sip_user", key: "realm, username", joins: "JOIN account a ON a.id = t.account_id",
		customer: "a.customer_id", label: "t.username",
		erased: erasedColumns{names: "username, name, number, email, pbx_fallback", texts: "devices"}},
	{kind: "person", name: "person", customer: "t.customer_id", label: "t.name || t.employee_name", user: "t.id",
		erased: erasedColumns{names: "name, employee_name, email, shared_email, subject"}},
	{kind: "token or session", name: "api_token", customer: "t.customer_id", label: "t.name", user: "t.person_id",
		erased: erasedColumns{names: "name, device"}},
	{kind: "access number", name: "access_number", customer: "t.customer_id", label: "t.number",
		erased: erasedColumns{texts: "number, contact"}},
	{kind: "callback", name: "callback_phone", key: "number", customer: "t.customer_id", label: "t.number",
		erased: erasedColumns{names: "number, leads_to"}},
	{kind: "callback", name: "customer_callback_phone", key: "number, customer_id", customer: "t.customer_id", label: "t.number",
		erased: erasedColumns{names: "number, leads_to"}},
	{kind: "room", name: "room", customer: "t.customer_id", label: "t.name",
		erased: erasedColumns{texts: "name, calls"}},
	{kind: "group", name: "call_group", customer: "t.customer_id", label: "t.name",
		erased: erasedColumns{texts: "name, folded_name, settings"}},
	{kind: "office settings", name: "office", key: "customer_id", customer: "t.customer_id",
		erased: erasedColumns{texts: "settings"}},
	{kind: "call link", name: "call_link", customer: "t.customer_id", label: "t.name",
		erased: erasedColumns{texts: "target, name"}},
	{kind: "contact", name: "contact", customer: "t.customer_id", label: "t.name",
		erased: erasedColumns{names: "name, company, number, mobile"}},
	{kind: "blocked caller", name: "blocked_caller", customer: "t.customer_id", label: "t.number",
		erased: erasedColumns{names: "number", texts: "note"}},
	{kind: "application", name: "application", customer: "t.customer_id", label: "t.name",
		erased: erasedColumns{texts: "name, url, fallback_url, status_url, script, variables"}},
	{kind: "webhook", name: "webhook", customer: "t.customer_id", label: "t.id",
		erased: erasedColumns{texts: "url"}},
	{kind: "prompt", name: "customer_prompt", customer: "t.customer_id", label: "t.name",
		erased: erasedColumns{texts: "name, file"}},
	{kind: "branding", name: "brand", key: "customer_id", customer: "t.customer_id", label: "t.name",
		erased: erasedColumns{names: "name"}},
	{kind: "call rule", name: "call_rule", label: "t.id",
		erased: erasedColumns{names: "called"}},
	{kind: "carrier", name: "carrier", label: "t.name",
		erased: erasedColumns{names: "username, from_user, login_name, headers"}},
}

func scrubAuditEntry(s personal.Subject, row personalRow, column, value string) string {
	entry := personal.AuditEntry{Subject: s, Kind: row.label, Own: row.own, Prose: row.prose != 0}
	if row.label == "contact" || row.label == "blocked-caller" { // the name or note beside a number is about the same person
		entry.Own = entry.Own || s.Kind == personal.Number &&
			slices.ContainsFunc(row.values, func(v string) bool { return entry.ScrubFields(v) != v })
	}
	if column == "fields" {
		return entry.ScrubFields(value)
	}
	return entry.ScrubObject(value)
}

// scrubAuthor spares the operators and resellers who have changed a customer that is erased.
func scrubAuthor(s personal.Subject, row personalRow, column, value string) string {
	switch {
	case s.Kind == personal.Customer && row.label != "":
	case column == "token_id":
		return s.Scrub(value)
	case row.own:
		return ""
	}
	return value
}

func scrubRevision(s personal.Subject, _ personalRow, column, value string) string {
	if column == "fields" {
		return s.ScrubRevision(value)
	}
	return s.Scrub(value)
}

func eraseRecording(p *pipeline, key []any, now time.Time) {
	p.exec(`UPDATE recording SET removed_at = $1, room_name = '', started_by = '', stopped_by = '', first_user = '', second_user = ''
		WHERE id = $2`, micros(now), key[0])
	p.exec(insertTombstones+" AND id = $1"+unlessTombstoned, key[0])
}

func eraseLine(p *pipeline, key []any, _ time.Time) {
	p.exec("DELETE FROM transcript_line WHERE transcript_id = $1 AND id = $2", key...)
}
