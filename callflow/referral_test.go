package callflow

import (
	"context"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// gateway is a handset that accepts REFERs, and reports a status for the resulting call.
type gateway struct {
	*handset
	status int // 0: it refuses the REFER
	asked  chan string
}

func (g gateway) Refer(to signaling.Contact) int {
	g.asked <- to.User
	if g.status == 0 {
		return 403
	}
	go func() { _ = to.NotifyStatus(g.Context(), g.status) }()
	return 202
}

// A peer is referred to a number only with the operator's permission and within the account's limits. The account pays a minute.
func TestReferralsAreAuthorized(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		to      string
		allowed bool
		edit    store.AccountEdit
		poor    bool
		status  int
		refusal string // in the trace; empty: the peer is asked
		record  string
	}{
		"allowed":         {to: personNumber, allowed: true, status: 200, record: "0.05 referred"},
		"busy":            {to: personNumber, allowed: true, status: 486, record: "0.00 busy"},
		"peer refuses":    {to: personNumber, allowed: true, record: "0.00 refused"},
		"extension":       {to: "sip:100@127.0.0.1", status: 200, record: "0.00 referred"},
		"not allowed":     {to: personNumber, refusal: "--refer-numbers"},
		"number in a URI": {to: "sip:" + personNumber + "@127.0.0.1", refusal: "--refer-numbers"},
		"no funds":        {to: personNumber, allowed: true, poor: true, refusal: store.ErrInsufficientFunds.Error()},
		"no calls at once": {to: personNumber, allowed: true, edit: store.AccountEdit{Settings: func(a *store.Account) {
			a.Calls.AtOnce = 0
		}}, refusal: "limit of concurrent outbound calls"},
		"daily limit": {to: personNumber, allowed: true, edit: store.AccountEdit{Settings: func(a *store.Account) {
			a.Calls.ADay = 0
		}}, refusal: "daily spending limit"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newPair(t, map[bool]money.Amount{false: money.Unit}[c.poor])
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			p.editAccount(c.edit)
			p.scripted(store.Program{Script: `hooks: {/: [{verb: "sip:refer", referTo: "` + c.to + `"}]}`,
				ReferNumbers: c.allowed, Trusted: []string{"127.0.0.1"}})
			g := gateway{p.handset(0, 0), c.status, make(chan string, 1)}
			p.must(g.callAs(ctx, "caller", scriptNumber, g))
			<-g.ended
			p.nothingLeft()
			if asked := len(g.asked) > 0; asked != (c.refusal == "") {
				t.Fatalf("the peer was asked: %v", asked)
			}
			if c.refusal != "" {
				p.eventually("the trace says why", func() bool { return p.traced(c.refusal) })
			} else if x := p.outgoing(2)[0]; x.Amount.String()+" "+string(x.Cause) != c.record {
				t.Errorf("the record has %s and %s, want %s", x.Amount, x.Cause, c.record)
			}
		})
	}
}
