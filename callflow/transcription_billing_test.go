package callflow

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/captions"
	"github.com/conclave-voice/conclave/callflow/captions/recognizer"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/stt"
)

func TestTranscriptionStopsWhenItsMoneyRunsOut(t *testing.T) {
	t.Parallel()
	p, ctx := newPair(t, money.MustParse("3.50")), t.Context()
	account, err := p.store.Account(ctx, store.Scope{}, p.room.AccountID)
	p.must(err)
	price := store.Price{PerMinute: 60 * money.Unit, First: time.Second, Next: time.Second}
	p.must(p.store.PutRate(ctx, store.Rate{TariffID: account.TariffID, Service: store.ServiceTranscription, Price: price}))
	backend, err := recognizer.ParseBackend(stt.Start(t).WebSocket(), "")
	p.must(err)
	r := recognizer.New(recognizer.Config{
		Primary: backend, Timeout: time.Minute, Sessions: 2, Clock: clockwork.NewRealClock(), Logger: hclog.NewNullLogger(),
	})
	p.run(r.Run)
	phone := p.dial(ctx, 0, "a", baresip.Options{})
	p.entered("a", 1)

	c, refused := p.onlyCall("a"), make(chan error, 1)
	open := func() error {
		_, err := captions.OpenTranscriber(c, r, captions.TranscriberConfig{
			Payer: account.ID, Begin: func() recognizer.Sink { return nil }, Refused: func(err error) { refused <- err },
		})
		return err
	}
	p.must(c.InTurn(open))
	p.eventually("the session is refused", func() bool { return len(refused) > 0 })
	var records []store.XDR
	p.eventually("the period has its record", func() bool {
		records = slices.DeleteFunc(p.xdrs(), func(x store.XDR) bool { return x.Service != store.ServiceTranscription })
		return len(records) == 1
	})
	x := records[0]
	if !errors.Is(<-refused, store.ErrInsufficientFunds) || x.Amount == 0 || x.CallID != c.Row.ID || x.Cause != store.CauseFunds {
		t.Errorf("%+v", x)
	}
	p.entered("a", 1) // the call goes on
	p.must(phone.Hangup(ctx))
	p.nothingLeft()
}
