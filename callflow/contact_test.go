package callflow

import (
	"context"
	"errors"
	"net/url"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/sipp"
	"github.com/conclave-voice/conclave/testenv/tone"
)

const accountNumber = "5550300"

// forwarding forwards an account's number to a handset, which may redirect the calls.
func forwarding(t *testing.T, trusted []string, elsewhere bool) (p *pair, caller, contact *handset) {
	p = newPair(t, 100*money.Unit)
	caller, contact = p.handset(0, 0), p.handset(1, 0)
	accounts, err := p.store.ListAccounts(t.Context(), store.Scope{}, store.Page{})
	p.must(err)
	p.must(p.store.PutRate(t.Context(), store.Rate{TariffID: accounts[0].TariffID, Service: store.ServiceIncoming, Price: store.Price{PerMinute: money.MustParse("0.02"), First: time.Minute, Next: time.Minute}}))
	p.must(p.store.CreateAccessNumber(t.Context(), store.AccessNumber{ID: store.NewAccessNumberID(), Number: accountNumber, Application: store.ApplicationForward, CodeSpace: accountNumber, Language: "en",
		Forwarding: store.Forwarding{AccountID: accounts[0].ID, Contact: contact.uri("pbx"), Trusted: trusted, Elsewhere: elsewhere}}))
	return p, caller, contact
}

func (h *handset) uri(user string) string {
	return "sip:" + user + "@" + h.sip.Addrs()[0].Addr.String()
}

// The caller hears a ringback, and is answered when the phone answers. Only the time from then on is charged.
func TestCallIsForwarded(t *testing.T) {
	t.Parallel()
	p, caller, contact := forwarding(t, nil, false)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	answered := caller.earlyCall(ctx, accountNumber)
	<-contact.rang
	caller.hears(425, true)
	if len(answered) > 0 {
		t.Error("answered before the telephone was")
	}
	contact.lift()
	p.must(<-answered)
	caller.hears(tone.Caller(1), true)
	contact.hears(tone.Caller(0), true)
	contact.hangUp(ctx)
	<-caller.ended
	p.nothingLeft()
	p.eventually("one record", func() bool { return len(p.xdrs()) == 1 })
	if x := p.xdrs()[0]; x.Service != store.ServiceIncoming || x.Amount.String() != "0.02" || x.Caller != "caller1" || x.Called != accountNumber {
		t.Errorf("%+v", x)
	}
}

// A redirect to a trusted host is followed. Otherwise the call is refused, or the account calls the number.
func TestForwardedCallIsRedirected(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		trusted   []string
		elsewhere bool
		to        string // empty: the third phone
		status    int    // the caller's response; 0: it talks to the third phone
		records   int
	}{
		"trusted":              {trusted: []string{"127.0.0.0/8"}, records: 1},
		"untrusted":            {trusted: []string{"192.0.2.0/24", "example.com"}, status: 480, records: 1},
		"in a circle":          {trusted: []string{"127.0.0.1"}, to: "itself", status: 480, records: 1},
		"to a number":          {elsewhere: true, to: "sip:" + personNumber + "@example.com", records: 2},
		"to one not to be had": {elsewhere: true, to: "sip:112@example.com", status: 480, records: 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p, caller, contact := forwarding(t, c.trusted, c.elsewhere)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			third := p.handset(2, 0)
			p.phone.set(third.sip.Addrs()[0].Addr.String())
			switch c.to {
			case "":
				contact.redirect(third.uri("third"))
			case "itself":
				contact.redirect(contact.uri("pbx"))
			default:
				contact.redirect(c.to)
			}
			if c.status == 0 {
				answered := caller.earlyCall(ctx, accountNumber)
				<-third.rang
				third.lift()
				p.must(<-answered)
				third.hears(tone.Caller(0), true)
				caller.hears(tone.Caller(2), true)
				caller.hangUp(ctx)
				<-third.ended
			} else {
				_, result := caller.begin(ctx, accountNumber) // may be refused before early media
				if refused := (*signaling.StatusError)(nil); !errors.As(<-result, &refused) || refused.Status != c.status {
					t.Errorf("the caller got %v, want %d", refused, c.status)
				}
			}
			p.nothingLeft()
			p.eventually("the records", func() bool { return len(p.xdrs()) == c.records })
			var total money.Amount
			for _, x := range p.xdrs() {
				total += x.Amount
			}
			if want := map[bool]map[int]string{true: {1: "0.02", 2: "0.07"}, false: {1: "0.00"}}[c.status == 0][c.records]; total.String() != want {
				t.Errorf("all costs %s, want %s", total, want)
			}
		})
	}
}

// An account's phone connects its two callers with each other, and is then free. Each caller keeps its own record.
func TestCallersAreConnectedWithOneAnother(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), 45*time.Second)
	defer cancel()
	accounts, err := p.store.ListAccounts(ctx, store.Scope{}, store.Page{})
	p.must(err)
	var callers []*handset
	call := func(number, node string, desk sipp.Answerer) *sipp.Running {
		t.Helper()
		desk.End = sipp.AwaitBye
		answerer := sipp.Answer(t, desk)
		p.must(p.store.CreateAccessNumber(ctx, store.AccessNumber{ID: store.NewAccessNumberID(), Number: number, Application: store.ApplicationForward, CodeSpace: number, Language: "en",
			Forwarding: store.Forwarding{AccountID: accounts[0].ID, Contact: "sip:desk@" + answerer.Address()}}))
		p.focus.Store(&store.Place{Site: "here", Node: node})
		h := p.handset(len(callers), 0)
		h.ingress = node // the node that calls the phone
		p.must(<-h.earlyCall(ctx, number))
		callers = append(callers, h)
		return answerer
	}
	call("5550401", "b", sipp.Answerer{})
	var other signaling.DialogState
	p.eventually("the telephone talks", func() bool {
		c := p.nodes["b"].engine.Node.Calls.Find(talksToTheCallee)
		if c != nil {
			other = c.Leg.Dialog().State()
		}
		return c != nil
	})
	replaces := url.QueryEscape(other.CallID + ";to-tag=" + other.LocalTag + ";from-tag=" + other.RemoteTag)
	call("5550402", "c", sipp.Answerer{Steps: []sipp.Step{sipp.Wait(time.Second), sipp.Refer("sip:x@example.com?Replaces=" + replaces)}})
	callers[0].hears(tone.Caller(1), true)
	callers[1].hears(tone.Caller(0), true)
	callers[0].hangUp(ctx)
	<-callers[1].ended
	p.eventually("both have their records", func() bool { return len(p.xdrs()) == 2 })
	p.nothingLeft()
}

func talksToTheCallee(c *call.Call) bool { return c.Outgoing() && c.Leg.Dialog() != nil }
