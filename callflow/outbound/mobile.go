package outbound

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// maxRingingMobile bounds the calls that ring one mobile. That ends the loop of a mobile that is forwarded to the office, if its network
// sends no Diversion. One would be too few: a call that has just been cancelled may still count.
const maxRingingMobile = 2

var (
	errNoMobile    = fmt.Errorf("%w mobile: write a whole telephone number outside this system, such as +49 171 1234567", store.ErrInvalid)
	errMobileRings = errors.New("it rings for other calls already")
)

// CheckMobile returns an error unless a target can be a user's mobile.
func CheckMobile(t dialplan.Target) error {
	if t.Kind != dialplan.Carrier || len(t.Name) <= store.MaxExtension {
		return errNoMobile
	}
	return nil
}

// mobile is the outside number that rings with a user's phones. Its call is authorized, routed and charged like a forwarding, but
// is one branch of the phones' fork.
type mobile struct {
	callee
	number string
}

// withMobile adds the user's mobile to the branches of its phones, if it is to ring. Queues and park slots ring again and again, and the
// mobile's voice mail would cost each time.
func (c callee) withMobile(phones []branch) []branch {
	if c.settings() == nil || c.in.Delivery != DeliverAsSet {
		return phones
	}
	number := c.settings().Destination(c.in.Room.CustomerID, c.user, dialplan.ForwardMobile)
	if number == "" || !conference.PolicyOf(c.in.Room).TwoParty || c.in.Role == store.RoleModerator {
		return phones
	}
	m := &mobile{c, number}
	if m.isSource() {
		return phones
	}
	return append(phones, branch{phone: &registrar.Binding{User: c.user.Username}, node: c.dialer.node.Place, mobile: m})
}

// isSource reports whether the mobile makes the call, or has forwarded it.
func (m *mobile) isSource() bool {
	country := m.dialer.node.Country
	isOwn := func(number string) bool { return country.Read(number).Key() == country.Read(m.number).Key() }
	return isOwn(m.in.Caller.Number) || slices.ContainsFunc(m.in.Caller.Diversions, func(d store.Diversion) bool { return isOwn(d.Number) })
}

// ring makes one call of a fork of this node. It does not wait, so that a slow database delays no phone.
func (m *mobile) ring(r Ringing) {
	d := m.dialer
	in := m.in.redirectedBy(m.user, dialplan.Number(m.number), identity.Unconditional)
	in.By = forwardedBy(m.in.By, m.user.Username, dialplan.ForwardMobile)
	in.forked = forkedCall{mobile: &Branch{d.node.Place, r}}
	in.Parallel = true // the announcements of a mobile network say the number
	in.Caller.IMS, in.Waiting.cutOff, in.Waiting.Progress = nil, nil, m.progress
	in.Report(func(e store.Ending) {
		d.Rung(Rung{Call: r.Call, Cause: e.Cause})
		d.ringing.stop(r.Call, signaling.Reason{})
	})
	d.ringing.add(r.Call, &in)
	d.node.Tasks.Go("call out", func() {
		if err := m.invite(in); err != nil {
			d.node.Logger.Warn("call to a mobile refused", "user", m.user.Username, "reason", err)
			in.OnOutcome(refusalEnding(err))
		}
	})
}

func (m *mobile) invite(in Invitation) error {
	d := m.dialer
	if call.RingingMobiles(d.node.Activity.Of(activity.Party{Customer: in.Room.CustomerID, Name: in.User})) >= maxRingingMobile {
		return errMobileRings
	}
	ctx, cancel := d.node.StoreContext(context.Background())
	defer cancel()
	_, target, err := d.plan(ctx, &in)
	if err != nil {
		return err
	}
	if err := CheckMobile(target); err != nil { // the number may have become one of ours
		return err
	}
	if pacing.IsClosed(in.Over) {
		return nil
	}
	_, err = d.Invite(ctx, in)
	return err
}

// progress tells the caller of ringing, but not of a forwarding.
func (m *mobile) progress(status int) {
	if status == 180 || status == 183 {
		m.in.Waiting.report(180)
	}
}
