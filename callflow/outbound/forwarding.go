package outbound

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/callflow/outbound/gate"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store"
)

// reasons are those of the Diversion header (RFC 5806).
var reasons = map[dialplan.ForwardCondition]string{
	dialplan.ForwardAlways: identity.Unconditional, dialplan.ForwardBusy: identity.Busy, dialplan.ForwardNoAnswer: identity.NoAnswer,
	dialplan.ForwardUnregistered: identity.Unavailable,
}

// callee applies a SIP user's forwarding, do not disturb and mailbox to one call. A forwarding that is refused counts as not set.
type callee struct {
	dialer *Dialer
	in     Invitation
	user   store.SIPUser // the zero value for any other target
}

// settings returns nil if none apply.
func (c callee) settings() Forwarding {
	if c.user.Username == "" || c.in.Delivery == DeliverBack {
		return nil
	}
	return c.dialer.Forwarding
}

// mayDivert reports whether the call may leave the user's phones. One of several that ring must not take the call from the others.
func (c callee) mayDivert() bool {
	return c.settings() != nil && c.in.Delivery == DeliverAsSet && !c.in.Parallel
}

// callerWaits reports whether a person waits for this callee alone, and so could leave a message. A room and the first party of a
// click to call could not, and a customer application decides for itself what follows an unanswered call.
func (c callee) callerWaits() bool {
	return conference.PolicyOf(c.in.Room).TwoParty && c.in.Role != store.RoleModerator && c.in.App == nil
}

// destination returns where the call is forwarded under a condition, or "".
func (c callee) destination(when dialplan.ForwardCondition) string {
	if !c.mayDivert() {
		return ""
	}
	if number := c.user.PBX.Fallback; number != "" && when == dialplan.ForwardUnregistered {
		return "+" + number
	}
	return c.settings().Destination(c.in.Room.CustomerID, c.user, when)
}

func (c callee) office(ctx context.Context) store.Office {
	return c.dialer.config.Directory.Settings(ctx, c.in.Room.CustomerID)
}

// forwardAlways makes the call to the destination for all the user's calls, if there is one. It comes before the call to the user is
// authorized, so that only one of the two counts toward a limit.
func (c callee) forwardAlways(ctx context.Context, payer store.Account, target dialplan.Target) (id store.CallID, forwarded bool) {
	if c.destination(dialplan.ForwardAlways) == "" || c.dialer.Gate.Check(ctx, payer, target) != nil {
		return "", false
	}
	c.logUnrung()
	if id, forwarded = c.forward(ctx, dialplan.ForwardAlways); forwarded {
		c.traceUnrung(store.CalleeForwards)
	}
	return id, forwarded
}

// refuse ends the call as busy and reports true, if the user has turned do not disturb on.
func (c callee) refuse(permit *gate.Permit) bool {
	if s := c.settings(); s == nil || !s.DoNotDisturb(c.in.Room.CustomerID, c.user) {
		return false
	}
	c.logUnrung()
	c.traceUnrung(store.CalleeUndisturbed)
	busy := store.Ending{Cause: store.CauseBusy, Status: 486}
	c.dialer.endStay(permit, busy.Cause)
	if !c.divert(busy, true) && c.in.OnOutcome != nil {
		c.in.OnOutcome(busy)
	}
	return true
}

// silenceOf returns the condition that applies if no branch answers. A mobile stands in for missing phones, unless the user has a
// forwarding for that case.
func (c callee) silenceOf(branches []branch) dialplan.ForwardCondition {
	if len(branches) == 0 || branches[0].mobile != nil && c.destination(dialplan.ForwardUnregistered) != "" {
		return dialplan.ForwardUnregistered
	}
	return dialplan.ForwardNoAnswer
}

// ringTime returns after how long an unanswered call is diverted, or 0 if it is not.
func (c callee) ringTime(ctx context.Context, silence dialplan.ForwardCondition) time.Duration {
	forwards := c.destination(silence) != ""
	if !forwards && !(c.mayDivert() && c.callerWaits()) {
		return 0
	}
	if office := c.office(ctx); forwards || c.user.UsesMailbox(office) {
		return cmp.Or(office.RingTime, store.DefaultRingTime)
	}
	return 0
}

// divert sends a call that no phone has answered to the user's forwarding or mailbox. If it reports true, the new call reports the outcome.
func (c callee) divert(e store.Ending, registered bool) (diverted bool) {
	if c.user.PBX.Enabled && e.Cause == store.CauseNoNumber { // it was reached, and has no such extension
		return false
	}
	when, applies := conditionOf(e.Cause, registered)
	if !applies || !c.mayDivert() || pacing.IsClosed(c.in.Over) {
		return false
	}
	ctx, cancel := c.dialer.node.StoreContext(context.Background())
	defer cancel()
	if _, forwarded := c.forward(ctx, when); forwarded {
		return true
	}
	if !c.callerWaits() || !c.user.UsesMailbox(c.office(ctx)) {
		return false
	}
	_, err := c.dialer.Invite(ctx, c.next(dialplan.Feature(store.FeatureLeaveMessage, c.user.LocalName()), when))
	if err != nil {
		c.dialer.node.Logger.Warn("call to a mailbox refused", "user", c.user.Username, "reason", err)
	}
	return err == nil
}

func conditionOf(cause store.ReleaseCause, registered bool) (_ dialplan.ForwardCondition, applies bool) {
	switch {
	case !registered, cause == store.CauseError, cause == store.CauseNoNumber, cause == store.CauseNodeFailure:
		return dialplan.ForwardUnregistered, true
	case cause == store.CauseBusy, cause == store.CauseDeclined:
		return dialplan.ForwardBusy, true
	}
	return dialplan.ForwardNoAnswer, cause == store.CauseNoAnswer
}

// forward makes the call to the destination for a condition, if there is one.
func (c callee) forward(ctx context.Context, when dialplan.ForwardCondition) (id store.CallID, forwarded bool) {
	to := c.destination(when)
	if to == "" {
		return "", false
	}
	next := c.next(dialplan.Any(to), when)
	target, err := c.dialer.Check(ctx, next)
	if err = cmp.Or(err, next.checkPath(target)); err == nil && (c.comesFrom(target) || target.IsFeature() && !c.callerWaits()) {
		return "", false
	}
	if err == nil {
		id, err = c.dialer.Invite(ctx, next)
	}
	if err != nil {
		c.dialer.node.Logger.Warn("forwarding refused", "user", c.user.Username, "condition", when, "to", to, "reason", err)
	}
	return id, err == nil
}

// comesFrom reports whether a target is the colleague who makes or transfers the call. So an assistant still reaches the user whose
// calls it takes.
func (c callee) comesFrom(t dialplan.Target) bool {
	return t.Kind == dialplan.SIPUser &&
		(t.Name == c.in.Caller.User || slices.Contains(c.in.Caller.Headers, referredBy(c.dialer.config.Directory.AddressOf(t.Name))))
}

func (c callee) next(to dialplan.Destination, when dialplan.ForwardCondition) Invitation {
	next := c.in.redirectedBy(c.user, to, reasons[when])
	next.By = forwardedBy(c.in.By, c.user.Username, when)
	return next
}

// forwardedBy returns the Invitation.By of a call that a user or a group has forwarded.
func forwardedBy(before, name string, when dialplan.ForwardCondition) string {
	const mark = ", forwarded by "
	originator, _, _ := strings.Cut(before, mark) // the text is in the checkpoint, so it must not grow with each forwarding
	return fmt.Sprintf("%s%s%s (%s)", originator, mark, name, when)
}

// explain describes the settings that apply to a colleague's call.
func (c callee) explain(ctx context.Context) (notes []string) {
	if c.settings() == nil {
		return nil
	}
	if to := c.destination(dialplan.ForwardAlways); to != "" {
		_, err := c.dialer.Check(ctx, c.next(dialplan.Any(to), dialplan.ForwardAlways))
		if err == nil {
			return []string{"but all calls are forwarded to " + to}
		}
		notes = append(notes, fmt.Sprintf("its forwarding of all calls to %s is skipped: %v", to, err))
	}
	if c.settings().DoNotDisturb(c.in.Room.CustomerID, c.user) {
		notes = append(notes, "but do not disturb is on, which counts as busy")
	} else if c.destination(dialplan.ForwardMobile) != "" {
		notes = append(notes, "its mobile rings too")
	}
	for _, when := range []dialplan.ForwardCondition{dialplan.ForwardBusy, dialplan.ForwardNoAnswer, dialplan.ForwardUnregistered} {
		if to := c.destination(when); to != "" {
			notes = append(notes, fmt.Sprintf("%s: forwarded to %s", when, to))
		}
	}
	if c.user.UsesMailbox(c.office(ctx)) {
		notes = append(notes, "a call that is neither answered nor forwarded goes to the mailbox")
	}
	return notes
}
