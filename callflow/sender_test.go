package callflow

import (
	"context"
	"errors"
	"testing"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// naming rejects each call, and reports its sender.
type naming struct {
	engine  *Engine
	senders chan string
}

func (h naming) ServeInvite(ctx context.Context, in *signaling.Invite) {
	h.senders <- h.engine.senderOf(ctx, in)
	_ = in.Reject(signaling.Rejection{Status: 480})
}

// A number names its customer in any of the ways in which it can have one.
func TestSenderOfACall(t *testing.T) {
	f := newFront(t)
	ctx, account := t.Context(), f.account()
	room, err := f.store.CreateRoom(ctx, store.Room{ID: store.NewRoomID(), CustomerID: account.CustomerID, AccountID: account.ID, Name: "r",
		CodeSpace: "x", GuestRole: store.RoleSpeaker, EntrySound: store.SoundTone, ExitSound: store.SoundTone}, 6)
	f.must(err)
	for _, n := range []store.AccessNumber{
		{Number: "1", Application: store.ApplicationConference, CustomerID: account.CustomerID},
		{Number: "2", Application: store.ApplicationConference, RoomID: room.ID},
		{Number: "3", Application: store.ApplicationForward, Forwarding: store.Forwarding{AccountID: account.ID, Contact: "sip:ann@test"}},
	} {
		n.ID, n.CodeSpace = store.NewAccessNumberID(), "x"
		f.must(f.store.CreateAccessNumber(ctx, n))
	}
	h := naming{f.engine, make(chan string, 1)}
	endpoint, address := listen(t, h)
	customer, trunk := string(account.CustomerID), "127.0.0.1"
	for number, want := range map[string]string{"1": customer, "2": customer, "3": customer, "18665552637": trunk, "404": trunk} {
		_, _, err := endpoint.Dial(ctx, signaling.DialRequest{Target: "sip:" + number + "@" + address}, nobodysCall{})
		if _, rejected := errors.AsType[*signaling.StatusError](err); !rejected {
			t.Fatal(err)
		}
		if got := <-h.senders; got != want {
			t.Errorf("%s: %s, want %s", number, got, want)
		}
	}
}
