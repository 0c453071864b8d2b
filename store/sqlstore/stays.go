package sqlstore

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// stayBook has the stays of a batch in memory while its records are applied to them.
type stayBook struct {
	stays   map[store.ParticipantID]*stayRow
	roles   map[store.ParticipantID]store.RoleChange
	records *recordBook
	money   *postings
	posted  map[store.EntryID]bool // by an attempt whose answer was lost
}

// stayRow is a row of the table participant.
type stayRow struct {
	store.Participant
	reserved money.Amount
	guard    []any // ingress_term, reserved and left_at as they were read; nil: the row is new
	changed  bool
	// seatedIn is the conference of a stay that was made from a copy of its usage record while the database lacked that conference.
	seatedIn store.ConferenceID
}

func (r *stayRow) open() bool { return r.LeftAt.IsZero() }

// readStays reads what the batch's records about stays depend on. unsure also looks for its charges.
func readStays(p *pipeline, b store.Batch, charges [][]store.LedgerEntry, unsure bool) *stayBook {
	stays, accounts := map[store.ParticipantID]bool{}, map[store.AccountID]bool{}
	for _, s := range b.Stays {
		stays[s.Participant.ID] = true
	}
	for _, r := range b.Raised {
		stays[r.ID] = true
	}
	for _, s := range b.Refused {
		stays[s.ID] = true
	}
	for _, m := range b.Moves {
		stays[m.ID] = true
	}
	for _, r := range b.Roles {
		stays[r.ID] = true
	}
	for _, x := range b.Ends {
		stays[x.ID], accounts[x.AccountID] = true, true
	}
	book := &stayBook{stays: map[store.ParticipantID]*stayRow{}, roles: map[store.ParticipantID]store.RoleChange{}, posted: map[store.EntryID]bool{}}
	queryAmong(p, func(r scanner) (err error) {
		var row stayRow
		row.Participant, err = scanParticipant(r, &row.reserved)
		row.guard = []any{int64(row.IngressTerm), row.reserved, micros(row.LeftAt)}
		book.stays[row.ID] = &row
		return err
	}, "SELECT "+participantColumns+", reserved FROM participant WHERE id", slices.Collect(maps.Keys(stays)))
	book.money = readAccounts(p, slices.Collect(maps.Keys(accounts)))
	book.records = readRecords(p, b.Ends, book.money)
	if unsure {
		var ids []store.EntryID
		for _, entries := range charges {
			ids = append(ids, entries[0].ID)
		}
		queryAmong(p, func(r scanner) error {
			id, err := scanValue[store.EntryID](r)
			book.posted[id] = true
			return err
		}, "SELECT id FROM ledger_entry WHERE id", ids)
	}
	return book
}

// apply carries the records out in memory.
func (b *stayBook) apply(batch store.Batch, charges [][]store.LedgerEntry, receipt *store.Receipt) error {
	for _, s := range batch.Stays {
		b.promise(s)
	}
	for _, r := range batch.Raised {
		b.raise(r)
	}
	for _, p := range batch.Refused {
		if row := b.begin(p); row.open() {
			b.close(row, p.JoinedAt, store.CauseError)
		}
	}
	for _, m := range batch.Moves {
		if row := b.stays[m.ID]; row != nil && row.open() {
			row.ConferenceID, row.Focus, row.Epoch, row.changed = m.To, m.Focus, m.Epoch, true
		} else {
			receipt.Unmoved = append(receipt.Unmoved, m.ID)
		}
	}
	for _, r := range batch.Roles {
		if b.stays[r.ID] != nil {
			b.roles[r.ID] = r
		} else {
			receipt.Unknown = append(receipt.Unknown, r.ID)
		}
	}
	for i, x := range batch.Ends {
		settled, err := b.settle(x, charges[i], batch.CreateStays)
		if err != nil {
			return fmt.Errorf("stay %s: %w", x.ID, err)
		}
		if settled || b.posted[charges[i][0].ID] {
			receipt.Settled = append(receipt.Settled, x.ID)
		}
	}
	return nil
}

// begin adds an open stay with nothing reserved, unless it is there.
func (b *stayBook) begin(p store.Participant) *stayRow {
	if b.stays[p.ID] == nil {
		p.LeftAt, p.Cause = time.Time{}, ""
		b.stays[p.ID] = &stayRow{Participant: p, changed: true}
	}
	return b.stays[p.ID]
}

// promise is RecordStay, or TakeStay.
func (b *stayBook) promise(s store.PromisedStay) {
	p, row := s.Participant, b.begin(s.Participant)
	if !row.open() {
		if row.ConferenceID == "" {
			row.seatedIn = p.ConferenceID
		}
		if row.Incarnation == 0 && row.Role == store.RoleSpeaker && p.Role != row.Role { // create has not known the role
			b.roles[p.ID] = store.RoleChange{ID: p.ID, Role: p.Role, Owner: p.Owner}
		}
		return
	}
	if row.User.Key == "" && p.User.Key != "" { // a user has answered
		row.User, row.changed = p.User, true
	}
	if row.AwaitsMedia && !p.AwaitsMedia {
		row.AwaitsMedia, row.changed = false, true
	}
	if p.Waited > 0 && row.Waited < 0 { // it waited at no cost, and pays now
		row.Waited, row.changed = p.Waited, true
	}
	if p.IngressTerm >= row.IngressTerm && (p.Gaps.End().After(row.Gaps.End()) || p.Gaps.Total() > row.Gaps.Total()) {
		row.Gaps, row.changed = p.Gaps, true
	}
	if s.Total >= row.reserved && p.ReservedConferencing != row.ReservedConferencing {
		row.ReservedConferencing, row.changed = p.ReservedConferencing, true
	}
	if s.Total > row.reserved {
		b.money.reserve(row.AccountID, s.Total-row.reserved)
		row.reserved, row.changed = s.Total, true
	}
	if !s.Taken {
		return
	}
	if row.IngressTerm < p.IngressTerm {
		if row.Ingress == p.Ingress && row.Incarnation == p.Incarnation { // no failover: an inbound call has been answered
			row.JoinedAt = p.JoinedAt
		}
		row.Ingress, row.Incarnation, row.IngressTerm, row.Steady, row.changed = p.Ingress, p.Incarnation, p.IngressTerm, p.Steady, true
	}
	if p.CalledOut && row.IngressTerm == p.IngressTerm { // a call has been answered, or has become the way into a conference
		row.ConferenceID, row.Focus, row.Epoch, row.JoinedAt = p.ConferenceID, p.Focus, p.Epoch, p.JoinedAt
		row.Rate, row.Leg, row.Carriage, row.Waited, row.changed = p.Rate, p.Leg, p.Carriage, p.Waited, true
		if row.Role != p.Role {
			b.roles[p.ID] = store.RoleChange{ID: p.ID, Role: p.Role, Owner: row.Owner}
		}
	}
}

func (b *stayBook) raise(r store.RaisedReservation) {
	row := b.stays[r.ID]
	if row == nil || !row.open() || r.Total <= row.reserved {
		return
	}
	b.money.reserve(row.AccountID, r.Total-row.reserved)
	row.reserved, row.changed = r.Total, true
	if r.Conferencing != nil {
		row.ReservedConferencing = *r.Conferencing
	}
}

// create adds the stay of a usage record, unless it is there. It is in no conference if the database has lost that too.
func (b *stayBook) create(x store.XDR, conferences openings) {
	p := store.Participant{ID: x.ID, RoomID: x.RoomID, CustomerID: x.CustomerID, AccountID: x.AccountID, CallID: x.CallID, Role: store.RoleSpeaker,
		Caller: x.Caller, Called: x.Called, Concealed: x.Concealed, Ingress: x.Ingress, IngressTerm: x.IngressTerm, Focus: x.Focus, Epoch: x.Epoch,
		JoinedAt: x.StartedAt, Rate: x.Rate, Currency: x.Currency, FreeTime: store.FreeTime{Waited: x.Waited}, User: x.User}
	if x.Service == store.ServiceOutgoing { // the participant is the callee
		p.Caller, p.Called = x.Called, x.Caller
	}
	if _, known := conferences.known[x.ConferenceID]; known {
		p.ConferenceID = x.ConferenceID
	}
	b.begin(p)
}

// close ends a stay, and releases its reservation.
func (b *stayBook) close(row *stayRow, at time.Time, cause store.ReleaseCause) {
	b.money.reserve(row.AccountID, -row.reserved)
	row.LeftAt, row.Cause, row.reserved, row.changed = at, cause, 0, true
}

// settle is SettleStay.
func (b *stayBook) settle(x store.XDR, charges []store.LedgerEntry, copied bool) (settled bool, err error) {
	row := b.stays[x.ID]
	if row == nil {
		return false, store.ErrNotFound
	}
	// An xDR of another stay would charge the wrong account, or show one customer's call to another. Its conference is not compared,
	// because a move may not have been delivered yet.
	fits := x.RoomID == row.RoomID && x.CustomerID == row.CustomerID && x.AccountID == row.AccountID && x.Currency == row.Currency
	if fits && !row.open() && row.ConferenceID == "" {
		row.seatedIn = x.ConferenceID
	}
	// A partitioned node takes the loss of its caller for the end of an extra service, which continues at the next node. It also ends
	// the time in an ad-hoc conference without that node's knowledge.
	continued := (x.Service.Extra() || x.Continued) && x.IngressTerm > row.IngressTerm && x.EndedAt.After(row.LeftAt)
	// A node that has lost a call writes a record without a charge. Any node that has settled the call since knows more.
	supersedes := !x.Provisional || x.Cause == store.CauseNodeFailure && row.Cause == store.CauseMoved
	// The database may have lost the stay's answer, or the last heartbeats of its node.
	if copied && x.Cause == store.CauseNodeFailure && (x.IngressTerm > row.IngressTerm || x.EndedAt.Sub(row.LeftAt) >= time.Second) {
		supersedes = true
	}
	switch {
	case row.open() && !fits:
		return false, fmt.Errorf("%w xDR: its room, customer, account or currency is not the stay's; copy them from the participant", store.ErrInvalid)
	case x.IngressTerm < row.IngressTerm: // another node has taken the call over
		return false, nil
	case row.open():
		for i, r := range store.RecordsOf(x) {
			r.User = cmp.Or(r.User, row.User) // a node of an older release may have ended the stay
			b.records.add(r, charges[i])
		}
	case !fits || !supersedes || !b.records.correct(x, charges, row.LeftAt, continued):
		return false, nil
	}
	b.close(row, x.EndedAt, x.Cause)
	return true, nil
}

// rewritten are the columns of a stay that its ingress may change. Role and ownership are the focus's.
const rewritten = `conference_id, ingress_site, ingress_node, focus_site, focus_node, incarnation, epoch, joined_at, left_at, cause,
	ingress_term, rate_tariff_id, rate_access_number, rate_per_minute, rate_first_s, rate_next_s, rate_terms, leg, joined_steady,
	service, carriage, waited_s, reserved_conferencing, user_key, user_name, awaits_media, reserved`

const stayColumns = participantColumns + ", reserved"

// insertStays ends the pipeline with errGuard if one of the stays is there already.
func insertStays(p *pipeline, rows [][]any) {
	p.referToAccounts("participant", columnNames(stayColumns), rows)
	p.expect(stayColumns, rows, "INSERT INTO participant ("+stayColumns+") SELECT * FROM v WHERE TRUE ON CONFLICT (id) DO NOTHING")
}

// write adds the changes to a pipeline. If a stay is not as it was read, the pipeline has no effect.
func (b *stayBook) write(p *pipeline) {
	var added, changed, roles, seated [][]any
	var locked []store.ParticipantID
	for _, id := range slices.Sorted(maps.Keys(b.stays)) {
		row := b.stays[id]
		role, newRole := b.roles[id]
		if newRole {
			row.Role, row.Owner = role.Role, role.Owner
		}
		if row.guard == nil {
			added = append(added, participantRow(row.Participant, row.reserved))
			continue
		}
		if row.changed {
			changed = append(changed, append(participantRow(row.Participant, row.reserved), row.guard...))
		}
		if newRole {
			roles = append(roles, []any{id, role.Role, flag(role.Owner)})
		}
		if row.seatedIn != "" {
			seated = append(seated, []any{id, row.seatedIn})
		}
		if row.changed || newRole || row.seatedIn != "" {
			locked = append(locked, id)
		}
	}
	var set []string
	for column := range strings.SplitSeq(rewritten, ",") {
		set = append(set, fmt.Sprintf("%s = v.%[1]s", strings.TrimSpace(column)))
	}
	// The ids are named a second time, for else SQLite reads the whole table.
	const same = " FROM v WHERE participant.id = v.id AND participant.id IN (SELECT id FROM v)"
	lockRows(p, "participant", "id", locked)
	insertStays(p, added)
	p.expect(stayColumns+", old_term, old_reserved, old_left_at", changed, "UPDATE participant SET "+strings.Join(set, ", ")+same+
		" AND participant.ingress_term = v.old_term AND participant.reserved = v.old_reserved AND participant.left_at = v.old_left_at")
	p.each("id, role, owner", roles, "UPDATE participant SET role = v.role, owner = v.owner"+same)
	p.each("id, conference_id", seated, "UPDATE participant SET conference_id = v.conference_id"+same+
		" AND EXISTS (SELECT 1 FROM conference WHERE conference.id = v.conference_id)")
	b.records.write(p)
	b.money.write(p)
}
