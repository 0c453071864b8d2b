package sqlstore

import (
	"context"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store"
)

const participantColumns = `id, conference_id, room_id, customer_id, account_id, call_id, role, owner, caller, called,
	ingress_site, ingress_node, focus_site, focus_node, incarnation, epoch, joined_at, left_at, cause,
	currency, ingress_term,
	rate_tariff_id, rate_access_number, rate_per_minute, rate_first_s, rate_next_s, rate_terms, leg, joined_steady,
	called_out, service, carriage, waited_s, reserved_conferencing, concealed, user_key, user_name, awaits_media`

// scanParticipant reads the columns above, and then those that extra is for.
func scanParticipant(r scanner, extra ...any) (p store.Participant, err error) {
	to := []any{&p.ID, reference[store.ConferenceID]{&p.ConferenceID}, &p.RoomID, &p.CustomerID, &p.AccountID, &p.CallID, &p.Role, &p.Owner, &p.Caller, &p.Called,
		&p.Ingress.Site, &p.Ingress.Node, &p.Focus.Site, &p.Focus.Node, &p.Incarnation, &p.Epoch, instant{&p.JoinedAt}, instant{&p.LeftAt}, &p.Cause,
		&p.Currency, &p.IngressTerm, &p.Rate.TariffID, &p.Rate.Prefix}
	rest := []any{legTo{&p.Leg}, span{&p.Steady, time.Microsecond}, &p.CalledOut, &p.Rate.Service, carriageTo{&p.Carriage},
		span{&p.Waited, time.Second}, &p.ReservedConferencing, &p.Concealed, &p.User.Key, &p.User.Name, &p.AwaitsMedia}
	price := termsTo{price: &p.Rate.Price, begins: &p.Rate.From, gaps: &p.Gaps}
	err = r.Scan(slices.Concat(to, price.columns(), rest, extra)...)
	return p, err
}

func scanPlainParticipant(r scanner) (store.Participant, error) { return scanParticipant(r) }

func (s *Store) Participant(ctx context.Context, sc store.Scope, id store.ParticipantID) (store.Participant, error) {
	var w where
	w.and("id = ?", id).roomScope(sc, "room_id", ofConferenceOwner)
	return find(ctx, s, "participant "+string(id), scanPlainParticipant, "SELECT "+participantColumns+" FROM participant"+w.text(), w.args...)
}

func (s *Store) ListParticipants(ctx context.Context, sc store.Scope, conference store.ConferenceID, left bool, p store.Page) ([]store.Participant, error) {
	var w where
	w.roomScope(sc, "room_id", ofConferenceOwner)
	named(&w, "conference_id", conference)
	if !left {
		w.is("left_at = 0")
	}
	return list(ctx, s, "list participants", scanPlainParticipant, participantColumns, "participant", w, p)
}

func (s *Store) MoveStay(ctx context.Context, m store.Move) error {
	what := "move participant " + string(m.ID)
	var receipt store.Receipt
	err := s.deliver(ctx, what, store.Batch{Moves: []store.Move{m}, Receipt: &receipt})
	if len(receipt.Unmoved) > 0 {
		return s.wrap(what, store.ErrNotFound)
	}
	return err
}

func (s *Store) SetParticipantRole(ctx context.Context, id store.ParticipantID, r store.Role, owner bool) error {
	what := "role of participant " + string(id)
	var receipt store.Receipt
	err := s.deliver(ctx, what, store.Batch{Roles: []store.RoleChange{{ID: id, Role: r, Owner: owner}}, Receipt: &receipt})
	if len(receipt.Unknown) > 0 {
		return s.wrap(what, store.ErrNotFound)
	}
	return err
}
