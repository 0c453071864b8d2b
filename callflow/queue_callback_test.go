package callflow

import (
	"errors"
	"testing"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/call"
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
