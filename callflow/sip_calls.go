package callflow

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/fault"
	"github.com/conclave-voice/conclave/quota"
	"github.com/conclave-voice/conclave/store"
)

// Calls that programs make to SIP users and SIP addresses cost nothing, and still belong to an account. The node that is
// asked authorizes one stay for all telephones that ring, and the call that is answered takes it over. A call that the API
// asks for counts toward the account's calls at once. One that a running call dials does not: that limit is small, against
// toll fraud, and a call centre dials its agents by the hundred. maxSIPCalls bounds both.

// maxSIPCalls is how many calls to SIP users, and calls of programs to SIP addresses, one account may have at a node.
const maxSIPCalls = 1000

var errSIPCalls = fmt.Errorf("%w: the account has %d calls to SIP users and addresses here, which is the limit", ErrNodeBusy, maxSIPCalls)

var errNumberAtCarrier = errors.New("it is a telephone number at a carrier; use a target of type phone")

// mayCallFree refuses a telephone number at a carrier, which would charge us for a call that no account pays for.
func (e *Engine) mayCallFree(ctx context.Context, to signaling.Contact) error {
	if numberIn(to) == "" {
		return nil
	}
	atCarrier, err := e.config.Trunks.IsCarrier(ctx, to)
	if atCarrier {
		return fmt.Errorf("%w SIP URI %.64q: %w", store.ErrInvalid, to.URI, errNumberAtCarrier)
	}
	return err
}

func newSIPCalls() *quota.Pool[store.AccountID] {
	return quota.NewPool[store.AccountID](math.MaxInt, maxSIPCalls)
}

// outgoing is the participant of a call that a room's account makes, before it rings.
func (c *Config) outgoing(room store.Room, call store.CallID, role store.Role, from, to string) store.Participant {
	return store.Participant{ID: store.NewParticipantID(), RoomID: room.ID, CustomerID: room.CustomerID, AccountID: room.AccountID,
		CallID: call, Role: role, Caller: to, Called: from, Ingress: c.Place, Focus: c.Place, Incarnation: c.Incarnation,
		JoinedAt: c.Clock.Now().Add(ringTime)}
}

// authorizeSIP gives an invitation of a program its stay.
func (in *Invitation) authorizeSIP(ctx context.Context, config *Config, from, to string) (err error) {
	if fault.Planted(fault.SIPCallsUnchecked) {
		return nil
	}
	p := config.outgoing(in.Room, in.callID(), in.Room.GuestRole, from, to)
	p.CalledOut = in.Steering.Parent == ""
	in.stay, err = config.Billing.AuthorizeFree(ctx, p, in.Room.Name)
	return err
}

// unanswered ends the invitation's stay, if it has one, when no call has taken it over.
func (in *Invitation) unanswered(at time.Time, cause store.ReleaseCause) {
	if in.stay != nil {
		in.stay.Unanswered(at, cause)
	}
}
