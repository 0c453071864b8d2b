package callflow

import (
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/billing/ending"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// seatedCaller returns a caller of node a who is in the room, and its checkpoint.
func (p *pair) seatedCaller() (h *handset, k checkpoint) {
	h = p.handset(0, 0)
	h.call(p.Context(), 0, "a")
	h.sendKeys(testCode + "#")
	p.entered("a", 1)
	p.eventually("its stay is replicated", func() bool { k, _ = p.kept(); return k.Stay != nil })
	return h, k
}

func (p *pair) takeFrom(k checkpoint, by string) {
	state, err := json.Marshal(k)
	p.must(err)
	p.takeThese(p.Context(), by, map[store.CallID][]byte{k.Call.ID: state})
}

func (p *pair) awaitRule(id store.CallID, rule ending.Rule) {
	p.Helper()
	p.eventually("the trace names the rule "+string(rule), func() bool {
		_, steps, _ := p.store.Call(p.Context(), store.Scope{}, id)
		return slices.ContainsFunc(steps, func(s store.CallStep) bool { return strings.HasSuffix(s.Detail, "rule "+string(rule)) })
	})
}

func TestTheWaitForASlowFailoverIsFree(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	h, k := p.seatedCaller()
	k.Uptime, k.Stay.Lasted = k.Uptime-time.Minute, 20*time.Second // the node has failed a minute ago
	p.lastHeard.Store(new(time.Now().Add(-time.Minute)))
	p.takeFrom(k, "c")
	p.entered("c", 1)
	p.eventually("the gap is replicated", func() bool { k, _ := p.kept(); return len(k.Stay.Participant.Gaps) == 1 })
	h.hangUp(t.Context())
	x := p.onlyRecord()
	p.nodes["a"].engine.Lost(k.Call.ID, false)
	if whole := x.EndedAt.Sub(x.StartedAt); x.Duration < 20*time.Second || x.Duration > max(whole-59*time.Second, 25*time.Second) {
		t.Errorf("charged for %v of %v", x.Duration, whole)
	}
}

func TestALongTimeWithoutTheConferenceIsFree(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	caller, _ := p.seatedCaller()
	c := p.onlyCall("a")
	await := func(what string, is func(outage time.Time) bool) {
		p.eventually(what, func() (holds bool) {
			p.must(c.InTurn(func() error { holds = is(member.Of(c).Outage()); return nil }))
			return holds
		})
	}
	p.homeless.Store(true)
	p.leg("a").lose()
	await("the outage is long", func(since time.Time) bool { return !since.IsZero() && time.Since(since) > ending.MinGap })
	p.must(c.InTurn(func() error { c.Failover.Save(); return nil }))
	p.eventually("a handover would take it along", func() bool {
		k, _ := p.kept()
		return len(k.Gaps) == 1 && k.Gaps[0].Until-k.Gaps[0].From >= ending.MinGap
	})
	p.must(c.InTurn(func() error {
		if a := c.Charge.Stay.Tick(t.Context(), c.Now().Add(c.Charge.Stay.MaxDuration())); a.Kind != billing.Nothing {
			t.Errorf("the outage uses up the reservation: %+v", a)
		}
		return nil
	}))
	p.homeless.Store(false)
	await("it is over", time.Time.IsZero)
	caller.hangUp(t.Context())
	if x := p.onlyRecord(); x.EndedAt.Sub(x.StartedAt)-x.Duration < ending.MinGap-time.Second {
		t.Errorf("charged for %v of %v", x.Duration, x.EndedAt.Sub(x.StartedAt))
	}
}

func TestALeavingCallEndsWithItsNode(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	_, k := p.seatedCaller()
	k.Leaving = store.CauseTimeLimit
	p.takeFrom(k, "c")
	p.awaitRule(k.Call.ID, ending.RuleLastAlive)
	p.nodes["a"].engine.Lost(k.Call.ID, false)
}

// blockedTicker holds its worker until thaw is closed.
type blockedTicker struct{ thaw chan struct{} }

func (b *blockedTicker) Tick(time.Duration, *session.Traffic) { <-b.thaw }

func TestAHangUpInAShortStallIsChargedUntilItsBeginning(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	h, k := p.seatedCaller()
	c, media, blocked := p.onlyCall("a"), p.nodes["a"].media, &blockedTicker{make(chan struct{})}
	thaw, began := sync.OnceFunc(func() { close(blocked.thaw) }), media.Now()
	defer thaw()
	media.Add(blocked)
	p.eventually("the node stalls", func() bool { return media.LastStall().Until > began+time.Second })
	h.hangUp(t.Context())
	p.eventually("the BYE has arrived", c.Leg.HungUp)
	thaw()
	p.awaitRule(k.Call.ID, ending.RuleStall)
	media.Remove(blocked)
}

func TestAdHocTimeAfterASurvivedStallIsCharged(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	h, _ := p.seatedCaller()
	c := p.onlyCall("a")
	p.must(c.InTurn(func() (err error) {
		joined := c.Charge.Participant(store.NewParticipantID())
		joined.JoinedAt, joined.ConferenceID = c.Now().Add(-time.Minute), c.Charge.Stay.Participant.ConferenceID
		c.Charge.Conferencing, err = c.Node.Billing.AuthorizeAdHoc(t.Context(), joined, "ad hoc")
		return err
	}))
	p.eventually("it leaves while it talks", func() (talks bool) {
		p.must(c.InTurn(func() error {
			if talks = !c.Leg.HasStopped(); talks {
				c.Failover.Thawed(c.Now().Add(-30 * time.Second))
				c.Charge.SettleConferencing(c.Now(), store.CauseLeft)
			}
			return nil
		}))
		return talks
	})
	if x := p.onlyRecord(); x.Duration < 45*time.Second {
		t.Errorf("charged for %v of a minute", x.Duration)
	}
	h.hangUp(t.Context())
}

func TestTalkSinceAnOldCheckpointIsNoGap(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	h, k := p.seatedCaller()
	k.Call.AnsweredAt = k.Call.AnsweredAt.Add(-time.Hour)
	p.strangers.Store(true)
	p.takeFrom(k, "c")
	p.entered("c", 1)
	if free := p.freeTime("c"); free >= time.Hour {
		t.Errorf("%v are free", free)
	}
	h.hangUp(t.Context())
	p.onlyRecord()
	p.nodes["a"].engine.Lost(k.Call.ID, false)
}

// freeTime returns the sum of the gaps of a node's only call.
func (p *pair) freeTime(node string) (free time.Duration) {
	c := p.onlyCall(node)
	p.must(c.InTurn(func() error { free = c.Charge.Stay.Participant.Gaps.Total(); return nil }))
	return free
}

// promptedCaller returns a caller of node a who is asked for the code and pays for its voice call, and its checkpoint.
func (p *pair) promptedCaller() (h *handset, k checkpoint) {
	account, err := p.store.Account(p.Context(), store.Scope{}, p.room.AccountID)
	p.must(err)
	p.must(p.store.PutRate(p.Context(), store.Rate{TariffID: account.TariffID, Service: store.ServiceIncoming,
		Price: store.Price{PerMinute: money.Unit, First: time.Second, Next: time.Second}}))
	h = p.handset(0, 0)
	h.call(p.Context(), 0, "a")
	p.eventually("it is replicated", func() (ok bool) { k, ok = p.kept(); return ok && k.Ringing == nil })
	return h, k
}

func TestAGapAtTheCodePromptSurvivesAFailover(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	h, k := p.promptedCaller()
	c := p.onlyCall("a")
	p.must(c.InTurn(func() error { c.Charge.Interrupted(c.AnsweredAt(), c.AnsweredAt().Add(time.Minute)); return nil }))
	p.eventually("the gap is replicated", func() bool { k, _ = p.kept(); return len(k.Gaps) == 1 })
	k.Answered += time.Minute
	p.takeFrom(k, "c")
	p.must(p.onlyCall("c").InTurn(func() error { return nil })) // the takeover is over
	h.sendKeys(testCode + "#")
	p.entered("c", 1)
	p.eventually("its voice call has the gap", func() bool { return p.freeTime("c") >= 59*time.Second })
	h.hangUp(t.Context())
	p.nodes["a"].engine.Lost(k.Call.ID, false)
}

func TestASlowFailoverAtTheCodePromptIsFree(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	h, k := p.promptedCaller()
	k.Uptime, k.Answered = k.Uptime-time.Minute, 5*time.Second
	p.lastHeard.Store(new(time.Now().Add(-time.Minute)))
	p.takeFrom(k, "c")
	p.must(p.onlyCall("c").InTurn(func() error { return nil })) // the takeover is over
	h.sendKeys(testCode + "#")
	p.entered("c", 1)
	p.eventually("its voice call has the gap", func() bool { return p.freeTime("c") >= 59*time.Second })
	h.hangUp(t.Context())
	p.nodes["a"].engine.Lost(k.Call.ID, false)
}

func TestAStallIsFreeBeforeTheMeterRuns(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	h, _ := p.seatedCaller()
	c, media, blocked := p.onlyCall("a"), p.nodes["a"].media, &blockedTicker{make(chan struct{})}
	entered, stalled, free := make(chan struct{}), make(chan struct{}), make(chan time.Duration, 1)
	thaw := sync.OnceFunc(func() { close(stalled); close(blocked.thaw) })
	defer thaw()
	go c.Do(func() {
		covered := c.Charge.Stay.MaxDuration()
		close(entered)
		<-stalled
		began := media.LastStall().Since
		c.Failover.Thawed(c.Now().Add(began - media.Now() - time.Second)) // the call's last turn
		if got, most := c.Charge.Stalled(), media.Now()-began+time.Second/2; got > most && media.LastStall().Since == began {
			t.Errorf("stalled for %v, want at most %v", got, most)
		}
		free <- c.Charge.Stay.MaxDuration() - covered
	})
	<-entered
	media.Add(blocked)
	p.eventually("the stall is long", func() bool { s := media.LastStall(); return s.Until-s.Since > ending.MinGap })
	thaw()
	if got := <-free; got < ending.MinGap-time.Second {
		t.Errorf("the reservation lasts %v longer", got)
	}
	media.Remove(blocked)
	h.hangUp(t.Context())
}
