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

// maxGroupRinging bounds all the turns of a group's members. A transfer is given up after two minutes, and the fallback needs some too.
const maxGroupRinging = 100 * time.Second

var errNobodyWaits = fmt.Errorf("%w destination: a queue or a menu takes only the caller of a two-party call", store.ErrInvalid)

// groupCall is one call to a group of any kind.
type groupCall struct {
	dialer *Dialer
	in     Invitation
	group  store.Group
}

// waits reports whether the call goes to the application of a menu, or of a queue, which later offers it to agents.
func (g groupCall) waits() bool {
	return g.group.Kind == store.GroupMenu || g.group.Kind == store.GroupQueue && g.in.Delivery != DeliverToAgent
}

// check refuses a queue or a menu to a room, and to the first party of a click to call.
func (g groupCall) check() error {
	if g.waits() && (!conference.PolicyOf(g.in.Room).TwoParty || g.in.Role == store.RoleModerator) {
		return errNobodyWaits
	}
	return nil
}

// ring calls the members turn by turn, and then the fallback. It returns when one has reached the caller, or none will.
func (g groupCall) ring(permit *gate.Permit) {
	d, in := g.dialer, g.in
	in.Parallel = true
	in.shown.Diversions = identity.Diverted(in.Caller, g.group.Name, identity.Unconditional).Diversions
	turns, ringTime := g.turns()
	end := d.node.Clock.Now().Add(maxGroupRinging)
	last, busy := forkResult{ending: store.Ending{Cause: store.CauseNoAnswer}}, len(turns) > 0
	for _, phones := range turns {
		left := d.node.Clock.Until(end)
		if left < time.Second || pacing.IsClosed(in.Over) || d.node.Tasks.Closed() {
			break
		}
		if last = d.ringBranches(permit, in, phones, min(ringTime, left), func(Rung) bool { return false }); last.isFinal() {
			break
		}
		busy = busy && (last.ending.Cause == store.CauseBusy || last.ending.Cause == store.CauseDeclined)
		in.id = store.NewCallID()
	}
	if !last.isFinal() { // one phone's failure says nothing about the group
		last.ending = store.Ending{Cause: store.CauseNoAnswer, Status: 480}
		if busy {
			last.ending = store.Ending{Cause: store.CauseBusy, Status: 486}
		}
	}
	if !last.stayTaken {
		d.endStay(permit, cmp.Or(last.ending.Cause, store.CauseMoved))
	}
	if last.deflection != nil {
		last.deflection.Parallel = g.in.Parallel
	}
	if !last.followDeflection(d) && (last.isFinal() || !g.fallBack(last.ending)) {
		g.in.notifyOutcome(last.ending)
	}
}

// turns returns the phones that ring together, in the order of the strategy, and for how long.
func (g groupCall) turns() (turns [][]branch, ringTime time.Duration) {
	d := g.dialer
	ctx, cancel := d.node.StoreContext(context.Background())
	defer cancel()
	members := g.in.forked.agents
	if members == nil {
		members = slices.DeleteFunc(d.config.Directory.Members(ctx, g.group), g.skips)
		d.Groups.Sort(g.group, members)
	}
	registered := phonesOf(ctx, &d.config, members...)
	for _, u := range members {
		switch phones := (callee{d, g.in, u}).withMobile(d.branchesTo(registered[u.Username])); {
		case len(phones) == 0:
		case g.group.Strategy == store.RingAll && len(turns) > 0:
			turns[0] = append(turns[0], phones...)
		default:
			turns = append(turns, phones)
		}
	}
	return turns, g.ringTime(ctx)
}

func (g groupCall) ringTime(ctx context.Context) time.Duration {
	return cmp.Or(g.group.RingTime, g.dialer.config.Directory.Settings(ctx, g.group.CustomerID).RingTime, store.DefaultRingTime)
}

// skips reports whether a member makes or transfers the call, or does not want to be disturbed.
func (g groupCall) skips(member store.SIPUser) bool {
	return callee{g.dialer, g.in, member}.comesFrom(dialplan.Target{Kind: dialplan.SIPUser, Name: member.Username}) ||
		g.dialer.Forwarding.DoNotDisturb(g.group.CustomerID, member)
}

// toQueue returns the invitation for the queue's application, which refuses it as busy if the queue is full or without agents.
func (g groupCall) toQueue() Invitation {
	in := g.in
	in.OnOutcome = func(e store.Ending) {
		g.dialer.node.Tasks.Go("call out", func() {
			if e.Cause != store.CauseBusy || !g.fallBack(e) {
				g.in.notifyOutcome(e)
			}
		})
	}
	return in
}

// fallBack calls the group's fallback. If it reports true, the new call reports the outcome.
func (g groupCall) fallBack(e store.Ending) bool {
	d, to := g.dialer, g.group.Fallback
	if to == "" || g.in.Delivery != DeliverAsSet || g.in.Parallel || pacing.IsClosed(g.in.Over) {
		return false
	}
	ctx, cancel := d.node.StoreContext(context.Background())
	defer cancel()
	when, _ := conditionOf(e.Cause, true)
	_, forwarded := g.forward(ctx, to, when)
	return forwarded
}

// forward calls a destination at the group's cost, under the rules of a user's forwarding.
func (g groupCall) forward(ctx context.Context, to string, when dialplan.ForwardCondition) (id store.CallID, forwarded bool) {
	d := g.dialer
	next := g.in.redirected(dialplan.Any(to), g.group.Name, reasons[when])
	next.By, next.Actor.Account = forwardedBy(g.in.By, g.group.Name, when), g.group.AccountID
	target, err := d.Check(ctx, next)
	if err = cmp.Or(err, next.checkPath(target)); err == nil && target.IsFeature() && !(callee{in: g.in}).callerWaits() {
		return "", false
	}
	if err == nil {
		id, err = d.Invite(ctx, next)
	}
	if err != nil {
		d.node.Logger.Warn("forwarding refused", "group", g.group.Name, "to", to, "reason", err)
	}
	return id, err == nil
}

var strategyTexts = map[store.Strategy]string{
	store.RingAll: "together", store.RingInOrder: "one after the other", store.RingLongestIdle: "one after the other, the longest idle first",
}

// explain describes what happens to a call.
func (g groupCall) explain(ctx context.Context) (notes []string) {
	if g.group.Hours != nil {
		return []string{g.explainHours()}
	}
	if g.group.Menu != nil {
		for field, to := range g.group.Destinations() {
			notes = append(notes, "the "+field+" is "+to)
		}
		slices.Sort(notes)
		return append([]string{"it is a menu"}, notes...)
	}
	var names []string
	for _, u := range g.dialer.config.Directory.Members(ctx, g.group) {
		names = append(names, g.dialer.Groups.Describe(g.group, u))
	}
	who := "members"
	if g.waits() {
		who, notes = "idle agents", []string{fmt.Sprintf("it is a queue, in which a caller waits for up to %v", g.group.LongestWait())}
	}
	notes = append(notes, fmt.Sprintf("its %s ring for %v, %s: %s",
		who, g.ringTime(ctx), strategyTexts[g.group.Strategy], cmp.Or(strings.Join(names, ", "), "it has none")))
	if g.group.FallbackWithoutAgents {
		notes = append(notes, "callers do not wait while no agent is available")
	}
	if g.group.Fallback != "" {
		notes = append(notes, "a call that nobody takes goes to "+g.group.Fallback)
	}
	return notes
}
