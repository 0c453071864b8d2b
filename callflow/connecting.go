package callflow

import (
	"context"
	"errors"
	"fmt"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/dialogue"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// Two numbers are called, one after the other, and connected. They talk in a conference without a room, so that
// all that happens to conferences and their callers happens to them, too. The account pays for both calls.

// Connection asks to connect two numbers.
type Connection struct {
	Account store.Account
	// First is called first, and hears the telephone of Second ring. Both are as somebody has typed them.
	First, Second string
	By            string // who asks, for the trace
}

// Connect calls the first number. It returns when that is allowed and paid for; the traces of the calls tell
// the rest. The errors are those of Invite.
func (e *Engine) Connect(ctx context.Context, want Connection) (store.CallID, error) {
	first, err := e.callable(ctx, want.First)
	if err != nil {
		return "", fmt.Errorf("the first number: %w", err)
	}
	second, err := e.callable(ctx, want.Second)
	if err == nil {
		err = e.config.Billing.MayCall(ctx, want.Account, second)
	}
	if err != nil {
		return "", fmt.Errorf("the second number: %w", err)
	}
	if first == second {
		return "", fmt.Errorf("%w: both numbers are +%s", store.ErrInvalid, first)
	}
	room := pairOf(want.Account, "+"+first+" to +"+second, e.config.Place.Site)
	room.Calls = []string{second}
	return e.Invite(ctx, Invitation{Number: want.First, By: want.By, Role: store.RoleModerator, Room: room})
}

// Connects says why no telephones are connected in this cluster yet; nil: they are.
func (e *Engine) Connects() error {
	if e.config.CallsOut == nil {
		return nil
	}
	return e.config.CallsOut()
}

// pairOf is what two telephones are connected in. Their keys are for one another.
func pairOf(payer store.Account, name, site string) store.Room {
	return store.Room{ID: store.NewRoomID(), CustomerID: payer.CustomerID, AccountID: payer.ID, Name: name, HomeSite: site, Pair: true,
		GuestRole: store.RoleSpeaker, EntrySound: store.SoundNone, ExitSound: store.SoundNone, Music: true, Keys: map[string]store.Action{},
		Recording: store.RecordingSettings{Mode: store.RecordOnDemand}}
}

// talkWith is what somebody hears who is called into a room's conference. Who is connected with another
// telephone is in at once.
func talkWith(r store.Room) conversation {
	switch {
	case r.Made:
		return silence
	case r.Pair && len(r.Calls) == 0 && r.Forward.Contact == "":
		return &dialogue.Destination{}
	case r.Pair:
		return dialogue.Silent{}
	}
	return &dialogue.Invitation{}
}

// whyNotCalled is the cause that the one who waits is told when a call is not made.
func whyNotCalled(err error) store.ReleaseCause {
	if notCallable(err) == prompt.NotCallable || errors.Is(err, billing.ErrBlocked) {
		return store.CauseRefused
	}
	return store.CauseError
}
