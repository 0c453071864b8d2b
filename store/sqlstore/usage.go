package sqlstore

import (
	"cmp"
	"context"
	"time"

	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// participantRow is a stay as participantColumns, and what it has reserved.
func participantRow(p store.Participant, reserved money.Amount) []any {
	row := []any{p.ID, optional(p.ConferenceID), p.RoomID, p.CustomerID, p.AccountID, p.CallID, p.Role, flag(p.Owner), p.Caller, p.Called,
		p.Ingress.Site, p.Ingress.Node, p.Focus.Site, p.Focus.Node, p.Incarnation, int64(p.Epoch), micros(p.JoinedAt), micros(p.LeftAt), p.Cause,
		p.Currency, int64(p.IngressTerm), p.Rate.TariffID, p.Rate.Prefix}
	return append(append(row, stayPriceOf(p)...), legOf(p.Leg), p.Steady.Microseconds(),
		flag(p.CalledOut), cmp.Or(p.Rate.Service, store.ServiceConferencing), carriageOf(p.Carriage), seconds(p.Waited),
		p.ReservedConferencing, flag(p.Concealed), p.User.Key, p.User.Name, flag(p.AwaitsMedia), reserved)
}

func (s *Store) RecordStay(ctx context.Context, p store.Participant, total money.Amount) error {
	return s.deliver(ctx, "record the stay of participant "+string(p.ID), store.Batch{Stays: []store.PromisedStay{{Participant: p, Total: total}}})
}

func (s *Store) TakeStay(ctx context.Context, p store.Participant, total money.Amount) error {
	taken := store.PromisedStay{Participant: p, Total: total, Taken: true}
	return s.deliver(ctx, "take the stay of participant "+string(p.ID)+" over", store.Batch{Stays: []store.PromisedStay{taken}})
}

func (s *Store) RefuseStay(ctx context.Context, p store.Participant) error {
	return s.deliver(ctx, "refuse the stay of participant "+string(p.ID), store.Batch{Refused: []store.Participant{p}})
}

func (s *Store) SettleStay(ctx context.Context, x store.XDR) (settled bool, err error) {
	var receipt store.Receipt
	err = s.deliver(ctx, "settle the stay of participant "+string(x.ID), store.Batch{Ends: []store.XDR{x}, Receipt: &receipt})
	return len(receipt.Settled) > 0, err
}

const xdrColumns = `id, conference_id, room_id, room_name, customer_id, account_id, call_id, service, caller, called,
	ingress_site, ingress_node, focus_site, focus_node, epoch, started_at, ended_at, duration_s, billed_s,
	amount, currency, cause, quality, recorded_at,
	inbound_mos, inbound_mos_worst, inbound_loss, outbound_mos, outbound_mos_worst, outbound_loss,
	rate_tariff_id, rate_access_number, rate_per_minute, rate_first_s, rate_next_s, rate_terms, provisional, arrived_at,
	carrier, cost, cost_currency, waited_s, concealed, user_key, user_name`

// correctionColumns are read with xdrColumns, and written later.
const correctionColumns = "corrected_at, corrected_ended_at, corrected_duration_s, corrected_billed_s, corrected_amount, corrected_cause"

func correctionTo(c *store.Correction) []any {
	return []any{instant{&c.At}, instant{&c.EndedAt}, span{&c.Duration, time.Second}, span{&c.Billed, time.Second}, &c.Amount, &c.Cause}
}

func scanXDR(r scanner) (x store.XDR, err error) {
	var quality string
	to := append([]any{&x.ID, &x.ConferenceID, &x.RoomID, &x.RoomName, &x.CustomerID, &x.AccountID, &x.CallID, &x.Service, &x.Caller, &x.Called,
		&x.Ingress.Site, &x.Ingress.Node, &x.Focus.Site, &x.Focus.Node, &x.Epoch, instant{&x.StartedAt}, instant{&x.EndedAt},
		span{&x.Duration, time.Second}, span{&x.Billed, time.Second}, &x.Amount, &x.Currency, &x.Cause, &quality, instant{&x.RecordedAt},
		&x.Inbound.MOS, &x.Inbound.WorstMOS, &x.Inbound.Loss, &x.Outbound.MOS, &x.Outbound.WorstMOS, &x.Outbound.Loss,
		&x.Rate.TariffID, &x.Rate.Prefix}, priceTo(&x.Rate.Price, &x.Rate.From)...)
	var arrived int64
	to = append(to, &x.Provisional, &arrived, &x.Carrier, &x.Cost, &x.CostCurrency, span{&x.Waited, time.Second}, &x.Concealed,
		&x.User.Key, &x.User.Name)
	err = r.Scan(append(to, correctionTo(&x.Correction)...)...)
	x.Rate.Service, x.Quality = x.Service, object(quality)
	return x, err
}

func xdrRow(x store.XDR) []any {
	row := append([]any{x.ID, x.ConferenceID, x.RoomID, x.RoomName, x.CustomerID,
		x.AccountID, x.CallID, x.Service, x.Caller, x.Called, x.Ingress.Site, x.Ingress.Node, x.Focus.Site, x.Focus.Node, int64(x.Epoch),
		micros(x.StartedAt), micros(x.EndedAt), seconds(x.Duration), seconds(x.Billed), x.Amount, x.Currency, x.Cause, string(x.Quality), micros(x.RecordedAt),
		x.Inbound.MOS, x.Inbound.WorstMOS, x.Inbound.Loss, x.Outbound.MOS, x.Outbound.WorstMOS, x.Outbound.Loss,
		x.Rate.TariffID, x.Rate.Prefix}, priceOf(x.Rate.Price, x.Rate.From)...)
	return append(row, flag(x.Provisional), micros(fault.Clock().Now()), x.Carrier, x.Cost, x.CostCurrency, seconds(x.Waited),
		flag(x.Concealed), x.User.Key, x.User.Name)
}

// chargesOf are the ledger entries of a stay's records, which are of the account that the
// stay is of (fits). Their ids are new: make them once, before the transaction, which may run
// again.
func chargesOf(x store.XDR) (charges []store.LedgerEntry) {
	for _, r := range store.RecordsOf(x) {
		charges = append(charges, store.LedgerEntry{ID: store.NewEntryID(), AccountID: r.AccountID, At: r.RecordedAt, Kind: store.EntryUsage,
			Amount: -r.Amount, XDR: r.ID, Reason: r.Service.Reason(), Author: "billing"})
	}
	return charges
}

func (s *Store) XDR(ctx context.Context, sc store.Scope, id store.ParticipantID) (store.XDR, error) {
	var w where
	w.and("id = ?", id).accountScope(sc, ofAccount)
	return find(ctx, s, "xDR "+string(id), scanXDR, "SELECT "+xdrColumns+", "+correctionColumns+" FROM xdr"+w.text(), w.args...)
}
