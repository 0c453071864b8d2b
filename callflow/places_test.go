package callflow

import (
	"context"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/baresip"
)

// An account's limit counts callers in all its rooms, at whichever nodes these are.
func TestAccountIsFullElsewhere(t *testing.T) {
	t.Parallel()
	p := newPair(t, 100*money.Unit)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	p.editAccount(store.AccountEdit{Blocked: new(false), Settings: func(a *store.Account) {
		a.CreditLimit = 0
		a.MaxParticipants = 1
	}})
	other := p.room
	other.ID, other.Name, other.HostCode, other.GuestCode = store.NewRoomID(), "other", "5555", "6666"
	_, err := p.store.CreateRoom(ctx, other, 4)
	p.must(err)

	first := p.dial(ctx, 0, "b", baresip.Options{})
	p.entered("b", 1)
	p.focus.Store(&store.Place{Site: "here", Node: "a"})
	ear := p.ear()
	h := p.handset(1, ear.port)
	h.call(ctx, 1, "a")
	h.sendKeys("6666#")
	ear.hearsSaid(promptSound(t, prompt.AccountFull))
	<-h.ended
	p.must(first.Hangup(ctx))
	p.eventually("one has a record", func() bool { return len(p.xdrs()) == 1 })
	p.nothingLeft()
}
