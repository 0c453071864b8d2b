package callflow

import (
	"context"
	"errors"
	"testing"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// BeginStay runs asked.began once, after the next stay has begun.
func (a *asked) BeginStay(ctx context.Context, p store.Participant, amount money.Amount) error {
	err := a.Store.BeginStay(ctx, p, amount)
	if began := a.began.Swap(nil); began != nil {
		(*began)()
	}
	return err
}

// The conference ends between a caller's authorization and its entry. The caller enters the next one.
func TestACallerWhoArrivesAsTheConferenceEndsHasOneRecord(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	focus := p.focus.Load().Node
	p.asked.began.Store(new(func() {
		for _, c := range p.nodes[focus].host.Conferences() {
			if err := c.Do(conference.Command{Verb: conference.End, By: conference.By{API: "test"}}); err != nil {
				t.Error(err)
			}
		}
	}))
	p.joins(0, focus)
	p.entered(focus, 1)
	p.nodes[focus].engine.ReleaseAll()
	p.nothingLeft()
	p.eventually("it is settled", func() bool { return len(p.xdrs()) > 0 })
	stays, err := p.store.ListParticipants(t.Context(), store.Scope{}, "", true, store.Page{})
	p.must(err)
	if list := p.xdrs(); len(stays) != 2 || len(list) != 1 || list[0].Cause != store.CauseShutdown {
		t.Errorf("%d attempts; records: %+v", len(stays), list)
	}
	if account, err := p.store.Account(t.Context(), store.Scope{}, stays[0].AccountID); err != nil || account.Reserved != 0 {
		t.Errorf("%s is reserved, %v", account.Reserved, err)
	}
}

func (a *asked) BeginCall(ctx context.Context, p store.Participant, amount money.Amount, limits store.CallLimits) error {
	if a.outage.Load() {
		return billing.ErrOfflineCredit
	}
	return a.Store.BeginCall(ctx, p, amount, limits)
}

func TestAPhoneLearnsThatItsFundsCannotBeConfirmed(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	number, _ := f.line("").expect()
	f.asked.outage.Store(true)
	if refused, is := errors.AsType[*signaling.StatusError](<-f.line("bob").dial(number)); !is || refused.Status != 503 {
		t.Errorf("the call ends with %v", refused)
	}
	f.nothingLeft()
}
