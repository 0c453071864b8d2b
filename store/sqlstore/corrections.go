package sqlstore

import (
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// recordBook has the usage records that a batch adds, and the provisional ones that it corrects.
type recordBook struct {
	known     map[store.ParticipantID]*recordRow
	added     [][]any
	corrected [][]any
	money     *postings
}

// recordRow has the columns of the table xdr that a correction needs.
type recordRow struct {
	service     store.Service
	amount      money.Amount
	cost        money.Amount
	provisional bool
	correction  store.Correction
}

func (r *recordRow) corrected() bool { return !r.correction.At.IsZero() }

func readRecords(p *pipeline, ends []store.XDR, m *postings) *recordBook {
	b := &recordBook{known: map[store.ParticipantID]*recordRow{}, money: m}
	var ids []store.ParticipantID
	for _, x := range ends {
		for _, r := range store.RecordsOf(x) {
			ids = append(ids, r.ID)
		}
	}
	queryAmong(p, func(r scanner) error {
		var id store.ParticipantID
		var row recordRow
		err := r.Scan(append([]any{&id, &row.service, &row.amount, &row.cost, &row.provisional}, correctionTo(&row.correction)...)...)
		b.known[id] = &row
		return err
	}, "SELECT id, service, amount, cost, provisional, "+correctionColumns+" FROM xdr WHERE id", ids)
	return b
}

// add records and charges a usage record.
func (b *recordBook) add(x store.XDR, charge store.LedgerEntry) {
	b.known[x.ID] = &recordRow{service: x.Service, amount: x.Amount, cost: x.Cost, provisional: x.Provisional}
	b.added = append(b.added, xdrRow(x))
	b.money.post(charge)
	b.money.spend(x, x.Amount)
}

// correct amends a stay's provisional records from the report of the call's node, and charges or refunds the difference. It reports
// whether it corrected anything. With evenFinal, the records need not be provisional. leftAt is the stay's recorded end.
func (b *recordBook) correct(x store.XDR, charges []store.LedgerEntry, leftAt time.Time, evenFinal bool) (corrected bool) {
	records, charges := store.RecordsOf(x), slices.Clone(charges)
	first := b.known[x.ID]
	// A supplement moves the stay's end off the correction's, so there is only one.
	supplements := first != nil && first.correction.Cause == store.CauseNodeFailure && first.correction.EndedAt.Equal(kept(leftAt)) &&
		!x.Provisional && !kept(x.EndedAt).Equal(kept(leftAt))
	// The provisional record is of the call if it was made before the called person was in a conference. Then the
	// call's record gets the stay's id, so that each record is corrected by one of its own kind.
	if len(records) == 2 && first != nil && first.service == records[1].Service {
		records[0].ID, records[1].ID = records[1].ID, records[0].ID
		charges[0].XDR, charges[1].XDR = records[0].ID, records[1].ID
		slices.Reverse(records)
		slices.Reverse(charges)
	}
	for i, r := range records {
		switch row := b.known[r.ID]; {
		case row != nil && !row.corrected() && (row.provisional || evenFinal):
			b.amend(r, charges[i])
			corrected = true
		case row != nil && row.corrected() && supplements:
			b.supplement(r, charges[i])
			corrected = true
		case row == nil && corrected:
			b.add(r, charges[i])
		}
	}
	return corrected
}

// amend makes x the correction of the record with its id.
func (b *recordBook) amend(x store.XDR, charge store.LedgerEntry) {
	row := b.known[x.ID]
	row.cost = x.Cost
	row.correction = store.Correction{At: x.RecordedAt, EndedAt: kept(x.EndedAt), Duration: x.Duration, Billed: x.Billed, Amount: x.Amount,
		Cause: x.Cause}
	b.corrected = append(b.corrected, []any{x.ID, micros(x.RecordedAt), micros(x.EndedAt), seconds(x.Duration), seconds(x.Billed),
		x.Amount, x.Cause, x.Cost, seconds(x.Waited), x.Carrier, x.CostCurrency, x.User.Key, x.User.Name})
	charge.Kind, charge.Amount = store.EntryCorrection, row.amount-x.Amount
	b.money.post(charge)
	b.money.spend(x, x.Amount-row.amount)
}

// supplement adds a record for the difference between x and the correction that its record has already. A second correction is
// impossible, because exports of corrections resume after a record's id.
func (b *recordBook) supplement(x store.XDR, charge store.LedgerEntry) {
	row := b.known[x.ID]
	before := row.correction
	x.ID, x.StartedAt, x.Waited = store.SupplementID(x.ID), before.EndedAt, 0
	x.Duration, x.Billed, x.Amount, x.Cost = x.Duration-before.Duration, x.Billed-before.Billed, x.Amount-before.Amount, x.Cost-row.cost
	charge.XDR, charge.Amount = x.ID, -x.Amount
	if x.Duration >= 0 && x.Billed >= 0 && x.Amount >= 0 {
		b.add(x, charge)
		return
	}
	// No record is negative, so a credit is the correction of an empty one.
	empty := x
	empty.EndedAt, empty.Duration, empty.Billed, empty.Amount, empty.Provisional = x.StartedAt, 0, 0, 0, true
	charge.Amount = 0
	b.add(empty, charge)
	charge.ID = store.NewEntryID()
	b.amend(x, charge)
}

func (b *recordBook) write(p *pipeline) {
	p.insert("xdr", xdrColumns, "", b.added)
	// A provisional record from before the answer has no carrier, and may have no user.
	const columns = "id, at, ended_at, duration_s, billed_s, amount, cause, cost, waited_s, carrier, cost_currency, user_key, user_name"
	p.expect(columns, b.corrected, `UPDATE xdr
		SET corrected_at = v.at, corrected_ended_at = v.ended_at, corrected_duration_s = v.duration_s, corrected_billed_s = v.billed_s,
		corrected_amount = v.amount, corrected_cause = v.cause, cost = v.cost, waited_s = v.waited_s,
		carrier = COALESCE(NULLIF(v.carrier, ''), xdr.carrier), cost_currency = COALESCE(NULLIF(v.cost_currency, ''), xdr.cost_currency),
		user_key = CASE WHEN xdr.user_key = '' AND anonymized = 0 THEN v.user_key ELSE xdr.user_key END,
		user_name = CASE WHEN xdr.user_name = '' AND anonymized = 0 THEN v.user_name ELSE xdr.user_name END
		FROM v WHERE xdr.id = v.id AND xdr.id IN (SELECT id FROM v) AND corrected_at = 0`)
}
