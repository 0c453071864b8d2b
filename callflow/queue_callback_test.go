package callflow

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

func TestCallbackNeedsAnAccountThatCanCall(t *testing.T) {
	t.Parallel()
	f := newFirm(t)
	f.putQueue("support", "200", store.GroupSettings{Callback: true})
	f.must(<-f.line("").dial(groupNumber))
	c := f.findCall("a", func(c *call.Call) bool { return c.Target.Application == store.ApplicationQueue })
	for name, test := range map[string]struct {
		edit func(*store.Account)
		want error
	}{
		"empty":     {func(a *store.Account) { a.Balance = 0 }, store.ErrInsufficientFunds},
		"short":     {func(a *store.Account) { a.Balance = money.MustParse("0.04") }, store.ErrInsufficientFunds},
		"on credit": {func(a *store.Account) { a.Balance, a.CreditLimit = 0, money.MustParse("0.05") }, nil},
		"blocked":   {func(a *store.Account) { a.Blocked = true }, billing.ErrBlocked},
		"abroad":    {func(a *store.Account) { a.Calls.To = []string{"33"} }, billing.ErrNotCallable},
	} {
		payer := f.editAccount(store.AccountEdit{})
		payer.ID, payer.Name = store.NewAccountID(), name
		test.edit(&payer)
		f.must(f.store.CreateAccount(f.ctx, payer, "test"))
		err := c.InTurn(func() error { return queueing.CheckCallback(c, f.dialer(), outbound.TwoPartyRoom(payer, "", "here")) })
		if !errors.Is(err, test.want) {
			t.Errorf("%s: %v, want %v", name, err, test.want)
		}
	}
}

// awaitEvent returns the data of the first event of a type that has all the given values.
func (f *firm) awaitEvent(kind store.EventType, want map[string]any) (data map[string]any) {
	f.Helper()
	matches := func(e *events.Event) bool {
		data = nil
		f.must(json.Unmarshal(e.Data, &data))
		for key, value := range want {
			if data[key] != value {
				return false
			}
		}
		return e.Type == kind
	}
	f.eventually(fmt.Sprint(kind, " with ", want), func() bool {
		page := f.nodes["a"].engine.Node.Tracing.Events.Fetch(f.ctx, events.PageRequest{Since: time.Now().Add(-time.Hour)})
		return slices.ContainsFunc(page.Events, matches)
	})
	return data
}

func TestOutcomeOfACallback(t *testing.T) {
	t.Parallel()
	// ask returns the id of the queue entry.
	ask := func(f *firm) (store.Group, any) {
		support := f.putQueue("support", "200", store.GroupSettings{Callback: true, Members: []string{"bob"}})
		caller := f.line("")
		f.must(<-caller.dial(groupNumber))
		caller.hearsMusic(f.line("cat").handset)
		caller.sendKeys("1")
		waiting := f.findCall("a", func(c *call.Call) bool { return c.Target.Application == store.ApplicationQueue })
		f.eventually("the callback is promised", func() bool { return waiting.InTurn(func() error { return nil }) != nil })
		caller.hangUp(f.ctx)
		return support, f.awaitEvent(store.EventQueueLeft, map[string]any{"result": "callback"})["callId"]
	}
	t.Run("busy", func(t *testing.T) {
		t.Parallel()
		f := newFirm(t)
		support, entry := ask(f)
		carrier, bob := f.refusingCarrier(t), f.registered("bob")
		f.phone.set(f.second.get())
		f.logIn(support, "bob")
		bob.awaitRing()
		bob.lift()
		receive(f, carrier.rang, "the caller is called")
		carrier.statuses <- 486
		f.awaitEvent(store.EventCallEnded, map[string]any{"callbackOf": entry, "to": outsideCaller[1:], "cause": "busy"})
	})
	t.Run("refused", func(t *testing.T) {
		t.Parallel()
		f := newFirm(t)
		support, entry := ask(f)
		f.editAccount(store.AccountEdit{Settings: func(a *store.Account) { a.Calls.To = []string{"33"} }})
		bob := f.registered("bob")
		f.logIn(support, "bob")
		f.awaitEvent(store.EventQueueDropped, map[string]any{"callId": entry, "from": outsideCaller, "reason": "refused"})
		bob.hasNotRung()
	})
	t.Run("of an application's queue", func(t *testing.T) {
		t.Parallel()
		f := newFirm(t)
		f.scripted(store.Program{Script: `hooks:
  /: [{verb: dequeue, name: q, timeout: 60, if: {from: ann}}, {verb: enqueue, name: q, waitHook: /wait, unless: {from: ann}}]
  /wait: [{verb: callback}]`})
		f.must(<-f.line("").dial(scriptNumber))
		entry := f.awaitEvent(store.EventQueueLeft, map[string]any{"result": "callback"})["callId"]
		mobile, agent := f.line(""), f.line("")
		mobile.expect()
		f.must(agent.callAs(f.ctx, "ann", scriptNumber, agent.handset))
		mobile.awaitRing()
		mobile.lift()
		f.awaitEvent(store.EventCallAnswered, map[string]any{"callbackOf": entry})
	})
}
