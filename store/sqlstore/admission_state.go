package sqlstore

import (
	"fmt"
	"maps"
	"slices"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// admissionState is the database's state for the stays of a batch. It explains why their admission has failed.
type admissionState struct {
	stays   map[store.ParticipantID]stayState
	left    map[store.AccountID]store.Allowance
	holders map[store.AccountID][]store.LeaseHolder
}

type stayState struct {
	begun, hasAccount bool
	// These describe its conference.
	known, ended bool
	endReason    string
}

// readAdmissionState adds one query. Its rows have a kind, an id, two texts and four numbers.
func readAdmissionState(p *pipeline, d demand) admissionState {
	s := admissionState{map[store.ParticipantID]stayState{}, map[store.AccountID]store.Allowance{}, map[store.AccountID][]store.LeaseHolder{}}
	var rows [][]any
	for _, a := range d.batch {
		rows = append(rows, d.applicant(a))
	}
	left := newRemainders()
	p.queryEach(s.scan, applicantColumns, rows, `SELECT 'stay', v.id, COALESCE(conference.end_reason, ''), '',
			(SELECT COUNT(*) FROM participant WHERE participant.id = v.id), (SELECT COUNT(*) FROM account WHERE `+isAccountOfStay+`),
			CASE WHEN conference.id IS NULL THEN 0 ELSE 1 END, COALESCE(conference.ended_at, 0)
		FROM v LEFT JOIN conference ON conference.id = v.conference_id
		UNION ALL SELECT 'account', account.id, '', '', `+left.funds+", "+left.seats+", "+left.calls+", "+left.spend+`
		FROM v JOIN account ON account.id = v.account_id WHERE v.stays > 0
		UNION ALL SELECT 'holder', account_id, site, node, incarnation, 0, 0, 0
		FROM lease WHERE account_id IN (SELECT account_id FROM v WHERE stays > 0) AND `+leaseHeld)
	return s
}

func (s admissionState) scan(r scanner) error {
	var kind, id string
	var text [2]string
	var n [4]int64
	if err := r.Scan(&kind, &id, &text[0], &text[1], &n[0], &n[1], &n[2], &n[3]); err != nil {
		return err
	}
	switch account := store.AccountID(id); kind {
	case "stay":
		s.stays[store.ParticipantID(id)] = stayState{begun: n[0] > 0, hasAccount: n[1] > 0, known: n[2] > 0, ended: n[3] != 0, endReason: text[0]}
	case "account":
		s.left[account] = store.Allowance{Money: money.Amount(n[0]), Seats: n[1], Calls: n[2], Spend: money.Amount(n[3])}
	case "holder":
		holder := store.LeaseHolder{Place: store.Place{Site: text[0], Node: text[1]}, Incarnation: n[0]}
		s.holders[account] = append(s.holders[account], holder)
	}
	return nil
}

// lostConferenceOf reports whether a stay's conference is missing, as after a restore, or was closed because its node seemed lost.
func (s admissionState) lostConferenceOf(a *admission) bool {
	found := s.stays[a.stay.ID]
	return a.inConference && (!found.known && a.stay.Opened != nil || found.ended && found.endReason == "node-failure")
}

// conferenceError returns why the stay's conference takes no stays, or nil.
func (s stayState) conferenceError() error {
	switch {
	case !s.known:
		return store.ErrNotFound
	case !s.ended:
		return nil
	case slices.Contains([]string{"superseded", "drain", "moved", "node-failure"}, s.endReason): // its focus may not know yet
		return store.ErrStaleEpoch
	}
	return store.ErrClosed
}

// sort returns the answers to the admissions that need no write, and those that fit together. One that fits only by itself is in
// neither: its refusal would rest on stays that may never begin.
func (s admissionState) sort(batch []*admission) (decided map[*admission]error, fitting []*admission) {
	decided, rest := map[*admission]error{}, maps.Clone(s.left)
	for _, a := range batch {
		account := a.stay.AccountID
		switch left, refusal := rest[account], s.refusal(a); {
		case s.stays[a.stay.ID].begun:
			decided[a] = nil
		case refusal != nil:
			decided[a] = refusal
		case a.shortage(left) == nil:
			rest[account] = left.Plus(store.Allowance{Money: -a.amount, Seats: -1, Calls: -1, Spend: -a.amount})
			fitting = append(fitting, a)
		}
	}
	return decided, fitting
}

func (s admissionState) refusal(a *admission) error {
	switch found := s.stays[a.stay.ID]; {
	case !found.hasAccount:
		return fmt.Errorf("account %s: %w", a.stay.AccountID, store.ErrNotFound)
	case a.inConference && found.conferenceError() != nil:
		return fmt.Errorf("conference %s: %w", a.stay.ConferenceID, found.conferenceError())
	}
	short := a.shortage(s.left[a.stay.AccountID])
	switch {
	case short == nil:
		return nil
	case a.terms.extra != "" && short.Reason == store.ErrAccountFull: // no Shortage, because recalling leases would not help
		return fmt.Errorf("%w for %s", store.ErrAccountFull, a.terms.extra)
	}
	short.Holders = s.holders[a.stay.AccountID]
	return short
}

// shortage returns nil if the stay fits into what is left.
func (a *admission) shortage(left store.Allowance) *store.Shortage {
	switch {
	case a.amount > 0 && left.Money < a.amount:
		return &store.Shortage{Reason: store.ErrInsufficientFunds, Available: left.Money}
	case left.Calls < 1:
		return &store.Shortage{Reason: store.ErrCallsAtOnce}
	case a.amount > 0 && left.Spend < a.amount:
		return &store.Shortage{Reason: store.ErrCallsADay, Available: left.Spend}
	case left.Seats < 1:
		return &store.Shortage{Reason: store.ErrAccountFull}
	}
	return nil
}
