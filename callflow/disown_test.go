package callflow

import (
	"context"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// talk waits until a stay that has just begun is long enough for a charge.
func (p *pair) talk() {
	began := time.Now()
	p.eventually("it has talked for a while", func() bool { return time.Since(began) > 2*ending.MinOutage })
}

// recordOf waits for the usage record of a stay.
func (p *pair) recordOf(id store.ParticipantID) (x store.XDR) {
	p.Helper()
	p.eventually("the stay is settled", func() bool {
		var err error
		x, err = p.store.XDR(p.Context(), store.Scope{}, id)
		return err == nil
	})
	return x
}

// beginAdHoc gives a call a stay in an ad-hoc conference.
func (p *pair) beginAdHoc(c *call.Call) store.ParticipantID {
	id := store.NewParticipantID()
	p.must(c.InTurn(func() (err error) {
		joined := c.Charge.Participant(id)
		joined.JoinedAt, joined.ConferenceID = c.Now(), c.Charge.Stay.Participant.ConferenceID
		c.Charge.Conferencing, err = c.Node.Billing.AuthorizeAdHoc(p.Context(), joined, "ad hoc")
		c.Failover.Save()
		return err
	}))
	return id
}

// The site regains its quorum long after the caller has got in at a node that is cut off. A period of video has ended meanwhile.
func TestAStayThatALateTakeoverEndsIsCharged(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	h := p.handset(0, 0)
	h.call(ctx, 0, "a")
	p.eventually("it is kept", func() bool { _, ok := p.kept(); return ok })
	beforeTheCut := p.states()
	p.unled.Store(true)
	h.sendKeys(testCode + "#")
	p.entered("a", 1)
	c := p.onlyCall("a")
	var stay store.ParticipantID
	p.must(c.InTurn(func() error {
		stay = c.Charge.Stay.Participant.ID
		period := c.Charge.Participant(store.NewParticipantID())
		period.JoinedAt = c.Now()
		video, err := c.Node.Billing.AuthorizeExtra(ctx, store.ServiceVideo, period, "", "room")
		if err == nil {
			c.Charge.BeginExtra(video)
			c.Charge.EndExtra(store.ServiceVideo, store.CauseEnded)
		}
		return err
	}))
	p.talk()
	p.takeThese(ctx, "c", beforeTheCut)
	if x := p.recordOf(stay); x.Amount == 0 || x.Duration < ending.MinOutage || x.Cause != store.CauseMoved || !x.Provisional {
		t.Errorf("%+v", x)
	}
	p.unled.Store(false)
	h.hangUp(ctx)
	p.nothingLeft()
}

// A stay ends before its node has noticed the cut, so its record is final. The new owner finds the stay open, and serves it.
func TestANewOwnerCorrectsTheFinalRecordOfAnAdHocStay(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	h, _ := p.seatedCaller()
	c := p.onlyCall("a")
	stay := p.beginAdHoc(c)
	var beforeTheCut checkpoint
	p.must(c.InTurn(func() error {
		beforeTheCut, _ = p.kept()
		c.Charge.SettleConferencing(c.Now(), store.CauseLeft)
		return nil
	}))
	final := p.recordOf(stay)
	if final.Provisional {
		t.Fatalf("%+v", final)
	}
	p.takeFrom(beforeTheCut, "c")
	p.entered("c", 1)
	p.nodes["a"].engine.Lost(beforeTheCut.Call.ID, false)
	p.talk()
	h.hangUp(t.Context())
	p.eventually("the record covers the time at the new owner", func() bool {
		return p.recordOf(stay).Correction.EndedAt.Sub(final.EndedAt) >= 2*ending.MinOutage
	})
	p.nothingLeft()
}

// The new owner continues the first of two stays, which the old one has ended in the partition. The caller pays for that time once.
func TestALateTakeoverContinuesAStayThatHasEnded(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	h, _ := p.seatedCaller()
	c := p.onlyCall("a")
	first := p.beginAdHoc(c)
	var beforeTheCut checkpoint
	p.must(c.InTurn(func() error {
		c.Failover.Save() // finds the previous checkpoint confirmed
		beforeTheCut, _ = p.kept()
		p.unled.Store(true)
		c.Charge.SettleConferencing(c.Now(), store.CauseLeft)
		return nil
	}))
	ended := p.recordOf(first).EndedAt
	second := p.beginAdHoc(c)
	p.talk()
	p.takeFrom(beforeTheCut, "c")
	if x := p.recordOf(second); x.Amount != 0 {
		t.Errorf("the second stay costs %s", x.Amount)
	}
	p.unled.Store(false)
	p.entered("c", 1)
	h.hangUp(t.Context())
	p.eventually("the first stay covers the second", func() bool {
		return p.recordOf(first).Correction.EndedAt.Sub(ended) >= 2*ending.MinOutage
	})
	p.nothingLeft()
}
