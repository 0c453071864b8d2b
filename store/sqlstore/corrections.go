package sqlstore

import (
	"slices"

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

// recordRow is what a correction needs to know of a row of the table xdr.
type recordRow struct {
	service     store.Service
	amount      money.Amount
	provisional bool
	corrected   bool
}

func readRecords(p *pipeline, ends []store.XDR, m *postings) *recordBook {
	b := &recordBook{known: map[store.ParticipantID]*recordRow{}, money: m}
	var ids []store.ParticipantID
	for _, x := range ends {
		for _, r := range x.Records() {
			ids = append(ids, r.ID)
		}
	}
	queryAmong(p, func(r scanner) error {
		var id store.ParticipantID
		var row recordRow
		var correctedAt int64
		err := r.Scan(&id, &row.service, &row.amount, &row.provisional, &correctedAt)
		row.corrected = correctedAt != 0
		b.known[id] = &row
		return err
	}, "SELECT id, service, amount, provisional, corrected_at FROM xdr WHERE id", ids)
	return b
}

// add records and charges a usage record.
func (b *recordBook) add(x store.XDR, charge store.LedgerEntry) {
	b.known[x.ID] = &recordRow{service: x.Service, amount: x.Amount, provisional: x.Provisional}
	b.added = append(b.added, xdrRow(x))
	b.money.post(charge)
	b.money.spend(x, x.Amount)
}

// correct puts the provisional records of a stay right, when the node that had the call tells what it knows, and
// charges or gives back the difference. It reports whether there was anything to correct. With evenFinal, the records
// need not be provisional.
func (b *recordBook) correct(x store.XDR, charges []store.LedgerEntry, evenFinal bool) (corrected bool) {
	records, charges := x.Records(), slices.Clone(charges)
	// The provisional record is of the call if it was made before the called person was in a conference. Then the
	// call's record gets the stay's id, so that each record is corrected by one of its own kind.
	if first := b.known[x.ID]; len(records) == 2 && first != nil && first.service == records[1].Service {
		records[0].ID, records[1].ID = records[1].ID, records[0].ID
		charges[0].XDR, charges[1].XDR = records[0].ID, records[1].ID
		slices.Reverse(records)
		slices.Reverse(charges)
	}
	for i, r := range records {
		switch row := b.known[r.ID]; {
		case row != nil && !row.corrected && (row.provisional || evenFinal):
			row.corrected, corrected = true, true
			b.corrected = append(b.corrected, []any{r.ID, micros(r.RecordedAt), micros(r.EndedAt), seconds(r.Duration), seconds(r.Billed),
				r.Amount, r.Cause, r.Cost, seconds(r.Waited)})
			charges[i].Kind, charges[i].Amount = store.EntryCorrection, row.amount-r.Amount
			b.money.post(charges[i])
			b.money.spend(r, r.Amount-row.amount)
		case row == nil && corrected:
			b.add(r, charges[i])
		}
	}
	return corrected
}

func (b *recordBook) write(p *pipeline) {
	p.insert("xdr", xdrColumns, "", b.added)
	p.expect("id, at, ended_at, duration_s, billed_s, amount, cause, cost, waited_s", b.corrected, `UPDATE xdr
		SET corrected_at = v.at, corrected_ended_at = v.ended_at, corrected_duration_s = v.duration_s, corrected_billed_s = v.billed_s,
		corrected_amount = v.amount, corrected_cause = v.cause, cost = v.cost, waited_s = v.waited_s
		FROM v WHERE xdr.id = v.id AND xdr.id IN (SELECT id FROM v) AND corrected_at = 0`)
}
