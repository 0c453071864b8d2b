package callflow

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// digitsApplication collects the digits of a caller until #. It knows nothing about failover or settlement.
type digitsApplication struct{ db *sqlstore.Store }

func (digitsApplication) Number() string { return "*43" }

func (a digitsApplication) Accept(ctx context.Context, c *call.Call) (call.Acceptance, *call.Rejection) {
	accounts, err := a.db.ListAccounts(ctx, store.Scope{}, store.Page{})
	if err != nil {
		return call.Acceptance{}, c.StoreFailed("digits", err)
	}
	c.Payer = call.Payer{
		Customer: accounts[0].CustomerID, Account: accounts[0].ID, Service: store.NewRoomID(), ServiceName: "digits", Role: store.RoleSpeaker,
	}
	return call.Acceptance{App: &digitsCall{call: c}}, nil
}

func (digitsApplication) Restore(c *call.Call, cp *call.Checkpoint) (call.App, error) {
	d := &digitsCall{call: c}
	return d, cp.Decode(&d.saved)
}

type digitsCall struct {
	call.NopPart
	call  *call.Call
	saved struct{ Digits string }
}

func (d *digitsCall) Start() {
	if c := d.call; c.Charge.Stay == nil && c.Charge.AuthorizeInbound(context.Background(), 0) != nil {
		c.Release(store.CauseFunds)
	}
}

func (d *digitsCall) Save() any { return d.saved }

func (d *digitsCall) Handle(e call.Event) bool {
	if pressed, is := e.(call.DTMF); is && pressed.Digit == '#' {
		d.call.Step("digits", call.OK, "got "+d.saved.Digits)
		d.call.Release(store.CauseLeft)
	} else if is {
		d.saved.Digits += string(pressed.Digit)
		d.call.Failover.Save()
	}
	return false
}

// The call core gives any application its trace, its charge and its failover.
func TestANewApplication(t *testing.T) {
	t.Parallel()
	p := newPair(t, money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	price := store.Price{PerMinute: money.MustParse("0.02"), First: time.Minute, Next: time.Minute}
	p.must(p.store.PutRate(ctx, store.Rate{TariffID: p.editAccount(store.AccountEdit{}).TariffID, Service: store.ServiceIncoming, Price: price}))
	h := p.handset(0, 0)
	p.must(h.callAs(ctx, personNumber, "*43", h))
	h.sendKeys("12")
	p.eventually("the site has the digits", func() bool {
		p.site.mu.Lock()
		defer p.site.mu.Unlock()
		return bytes.Contains(bytes.Join(slices.Collect(maps.Values(p.site.states)), nil), []byte(`"Digits":"12"`))
	})
	p.nodes["a"].engine.Lost(p.take(ctx, "c"), false)
	h.sendKeys("3#")
	<-h.ended
	p.eventually("the trace has all digits", func() bool { return p.traced("got 123") })
	// The first node may write a provisional record, which the second one corrects. So the balance is what counts.
	p.eventually("the account has paid for one minute", func() bool {
		account, err := p.store.Account(ctx, store.Scope{}, p.room.AccountID)
		p.must(err)
		return account.Balance == money.Unit-price.PerMinute && account.Reserved == 0
	})
	if records := p.xdrs(); len(records) != 1 {
		t.Errorf("%+v", records)
	}
	p.nothingLeft()
}
