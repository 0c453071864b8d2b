package billing

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/freeradius"
)

// prepaid are the users of a server that decides by direction and numbers. It rejects every other request.
const prepaid = `DEFAULT Called-Station-Id == "4990012345", Auth-Type := Reject
	h323-return-code = "h323-return-code=9"
DEFAULT Called-Station-Id == "4980012345", Auth-Type := Reject
	h323-return-code = "h323-return-code=4"
DEFAULT Service-Type == Call-Check, Called-Station-Id == "` + person + `", Auth-Type := Accept
DEFAULT h323-call-origin == "originate", Calling-Station-Id == "` + shown + `", Auth-Type := Accept
	h323-credit-time = "h323-credit-time=120", Acct-Interim-Interval = 60, Class = 0x01
DEFAULT h323-call-origin == "answer", Calling-Station-Id == "alice", Auth-Type := Accept
	h323-credit-time = "h323-credit-time=600", Class = 0x02
DEFAULT Auth-Type := Reject
`

// prepaidWorld has an account without funds and without a price for calls.
func prepaidWorld(t *testing.T) (*world, *freeradius.Server) {
	w := newWorld(t, openSQLite(t), byMinute, 0, 0)
	w.limit(store.AccountEdit{Settings: func(a *store.Account) {
		a.Calls.To = []string{"49"}
		a.Calls.AtOnce = 1
	}})
	return w, w.besides(t, true, prepaid)
}

// sessionLog waits for n records, and returns those of each session as text.
func sessionLog(t *testing.T, server *freeradius.Server, n int) map[store.ParticipantID]string {
	t.Helper()
	log := map[store.ParticipantID]string{}
	for _, r := range told(t, server, n) {
		id := store.ParticipantID(r.Get("Acct-Session-Id"))
		if log[id] == "" {
			origin := r.Get("h323-call-origin")
			log[id] = fmt.Sprintf("%s %s>%s %s:", origin, r.Get("Calling-Station-Id"), r.Get("Called-Station-Id"), r.Get("Class"))
		}
		log[id] += strings.TrimRight(" "+r.Get("Acct-Status-Type")+" "+r.Get("Acct-Session-Time"), " ")
	}
	return log
}

// runOut ticks a stay until it must end, and returns its warnings.
func (w *world) runOut(stay *Stay, most time.Duration) (warnings []time.Duration, ended bool) {
	for until := w.clock.Now().Add(most); !w.clock.Now().After(until); w.clock.Advance(time.Second) {
		switch a := stay.Tick(w.t.Context(), w.clock.Now()); a.Kind {
		case Warn:
			warnings = append(warnings, a.Left)
		case End:
			return warnings, true
		}
	}
	return warnings, false
}

const outgoingSession = "originate " + shown + ">" + person + " 0x01:"

// The granted time runs from the answer, through a conference and a failover. The call and the conference are two sessions.
func TestRADIUSLimitsACall(t *testing.T) {
	w, server := prepaidWorld(t)
	defer w.stop()
	stay := w.call()
	w.clock.Advance(20 * time.Second)
	w.must(stay.Enter(t.Context(), w.participant()))
	w.runOut(stay, 45*time.Second)
	told(t, server, 4) // a queued update would be replaced by the Stop

	stay, err := w.service.Resume(t.Context(), stay.State(w.clock.Now()), w.clock.Now(), w.run.Place, w.run.Incarnation)
	w.must(err)
	if warnings, ended := w.runOut(stay, time.Minute); !ended || !slices.Contains(warnings, 10*time.Second) {
		t.Errorf("ended %v after the warnings %v", ended, warnings)
	}
	x := stay.Settle(w.clock.Now(), store.CauseFunds, nil)
	if store.TotalOf(x) != 0 || x.Leg.Duration != 2*time.Minute || x.Leg.Cost == 0 {
		t.Errorf("the stay: %+v; the call: %+v", x, x.Leg)
	}
	log := sessionLog(t, server, 6)
	if got := log[x.ID]; got != outgoingSession+" Start Interim-Update 60 Stop 120" {
		t.Errorf("the call: %s", got)
	}
	if got := log[x.Leg.ID]; got != "answer alice>"+w.number.Number+" 0x02: Start Interim-Update 40 Stop 100" {
		t.Errorf("the conference: %s", got)
	}
	w.settled()
	w.balanced(2)
}

// Each kind of call has a session that ends with a Stop record.
func TestRADIUSSessionsOfCalls(t *testing.T) {
	w, server := prepaidWorld(t)
	ctx, want := t.Context(), map[store.ParticipantID]string{}
	expect := func(records string) func(*Stay, error) *Stay {
		return func(stay *Stay, err error) *Stay {
			t.Helper()
			w.must(err)
			want[stay.Participant.ID] = records
			return stay
		}
	}
	talk := func(stay *Stay) {
		w.clock.Advance(30 * time.Second)
		stay.Settle(w.clock.Now(), store.CauseHangup, nil)
		w.settled()
	}
	answer := func(stay *Stay) *Stay { stay.Answered(ctx, w.clock.Now(), nil); return stay }

	expect(outgoingSession+" Stop 0")(w.service.AuthorizeCall(ctx, w.called(person), "", false)).Unanswered(w.clock.Now(), store.CauseBusy)
	w.settled()
	expect(outgoingSession + " Start Stop 60")(w.service.AuthorizeCall(ctx, w.called(person), "", false)).Referred(w.clock.Now())
	w.settled()
	inside := expect("originate " + shown + ">4312345 0x01: Start Stop 30")(w.service.AuthorizeInside(ctx, w.called("4312345"), "", true, AsOutgoing))
	talk(answer(inside))

	forked := expect("originate " + shown + ">bob 0x01: Start Stop 30")(w.service.AuthorizeFree(ctx, w.called("bob"), ""))
	talk(w.service.AnsweredHere(ctx, forked.State(w.clock.Now()), w.participant(), w.clock.Now()))

	for _, rings := range []time.Duration{0, time.Minute} {
		p := w.called("alice")
		p.JoinedAt = w.clock.Now().Add(rings)
		stay := expect("answer alice>" + shown + " 0x02: Start Stop 30")(w.service.AuthorizeForwarded(ctx, p, ""))
		if rings > 0 {
			answer(stay)
		}
		talk(stay)
	}

	answer(expect(outgoingSession + " Start Stop 0")(w.service.AuthorizeCall(ctx, w.called(person), "", false)))
	second := w.called(person)
	if _, err := w.service.AuthorizeCall(ctx, second, "", false); !errors.Is(err, store.ErrCallsAtOnce) {
		t.Errorf("beyond the limit of concurrent calls: %v", err)
	}
	want[second.ID] = outgoingSession + " Stop 0"
	w.stop()
	w.recover(Recover(ctx, w.service.Accounted(w.db), w.run.Node, w.run.Incarnation+1, w.clock.Now(), NoLiveCalls, hclog.NewNullLogger()))

	log := sessionLog(t, server, 14)
	for id, records := range want {
		if log[id] != records {
			t.Errorf("got %q, want %q", log[id], records)
		}
	}
	w.balanced(7)
}

// The server's refusals, and the local limits that need no price.
func TestRADIUSRefusesCalls(t *testing.T) {
	w, _ := prepaidWorld(t)
	defer w.stop()
	w.must(w.db.PutRate(t.Context(), store.Rate{TariffID: w.account.TariffID, Service: store.ServiceOutgoing, Prefix: "49137",
		State: store.RateBlocked, Price: free()}))
	refused := func(number string, want error) {
		t.Helper()
		_, err := w.service.AuthorizeCall(t.Context(), w.called(number), "", false)
		if early := w.service.MayCall(t.Context(), w.state(w.account.ID), number); !errors.Is(err, want) || !errors.Is(early, want) {
			t.Errorf("%s: %v, and before dialling %v; want %v", number, err, early, want)
		}
	}
	w.must(w.service.MayCall(t.Context(), w.state(w.account.ID), person))
	refused("4990012345", ErrNotCallable)
	refused("4980012345", store.ErrInsufficientFunds)
	refused("4312345", ErrNotCallable)
	refused("4913712345", ErrNotCallable)
	if _, err := w.service.AuthorizeForwarded(t.Context(), w.called("mallory"), ""); !errors.Is(err, ErrNotAllowed) {
		t.Errorf("a forwarded call: %v", err)
	}
	w.limit(store.AccountEdit{Blocked: new(true)})
	refused(person, ErrBlocked)
	w.balanced(0)
}
