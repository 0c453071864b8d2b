package calllog

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// entry is a call of the log.
type entry struct {
	v1.LoggedCall
	visits []visit
	// unseen is set if the called users were not shown the caller's number, although the customer's records may have it.
	unseen bool
}

// visit is a caller's time in a queue, once it is over.
type visit struct {
	queue   string
	entered time.Time
	wait    time.Duration
	result  store.Course
	refused bool
}

// hop is a destination of a call.
type hop struct {
	party           v1.CallParty
	at              time.Time
	answered, ended time.Time
	cause           store.ReleaseCause
}

// course gathers what has happened to one call.
type course struct {
	names    directory
	customer store.Scope
	legs     []store.TracedLeg
	// caller is the first leg, or the answered first party of a click to call. It is zero if a room or an application has called.
	caller store.Call

	hops      []hop
	visits    []visit
	mailboxAt time.Time
	message   bool
	unseen    bool
}

func isOutbound(c store.Call) bool { return c.Direction == call.Outbound }
func isHairpin(c store.Call) bool  { return strings.EqualFold(c.Transport, signaling.Internal) }
func hasUser(c store.Call) bool    { return c.User != "" && c.User != store.NoUser && !c.Guest }

// takesOver reports whether a phone has dialled a code to take another call.
func takesOver(c store.Call) bool {
	return hasUser(c) && (c.Handler == store.ApplicationPickup || c.Handler == store.ApplicationPark)
}

// isCall leaves out meeting pages, and the codes that phones dial for features.
func isCall(first store.TracedLeg) bool {
	if isOutbound(first.Call) {
		return true
	}
	switch first.Handler {
	case store.ApplicationConference, "":
		return !strings.HasSuffix(first.From, store.BrowserMark)
	case store.ApplicationVoiceMail: // only leaving a message is a call
		return slices.ContainsFunc(first.Steps, func(s store.CallStep) bool { return store.Course(s.Outcome) == store.CourseUser })
	case store.ApplicationPark, store.ApplicationPickup, store.ApplicationForwarding, store.ApplicationAgents, store.ApplicationNight:
		return false
	}
	return true
}

func entryOf(whole store.WholeCall, customer store.Scope, names directory) entry {
	first := whole.First.Call
	c := course{names: names, customer: customer, legs: append([]store.TracedLeg{whole.First}, whole.Later...)}
	c.caller = callerOf(c.legs)
	for _, leg := range c.legs {
		c.addNotes(leg)
		c.addLeg(leg.Call)
	}
	slices.SortStableFunc(c.hops, func(a, b hop) int { return a.at.Compare(b.at) })

	v := v1.LoggedCall{ID: string(first.ID), RootID: string(first.RootID()), StartedAt: first.StartedAt, From: numbered(first.From)}
	if c.caller.ID != "" {
		v.From = names.remote(customer, c.caller)
	}
	v.To, v.Via = c.destinations()
	switch {
	case !isOutbound(first) && !hasUser(first):
		v.Direction, v.Dialled = incoming, numbered(first.To).Number
	case v.To.Kind == kindNumber && len(c.hops) > 0, v.To.Kind == kindWithheld, strings.HasPrefix(v.To.Number, "+"),
		c.caller.ID != "" && !hasUser(c.caller):
		v.Direction = outgoing
	default:
		v.Direction = internal
	}
	c.conclude(&v)
	return entry{LoggedCall: v, visits: c.visits, unseen: c.unseen}
}

func callerOf(legs []store.TracedLeg) store.Call {
	if !isOutbound(legs[0].Call) {
		return legs[0].Call
	}
	for _, leg := range legs {
		follows := func(l store.TracedLeg) bool {
			return l.ID != leg.ID && isOutbound(l.Call) && !l.StartedAt.Before(leg.AnsweredAt)
		}
		if isOutbound(leg.Call) && isTaken(leg.Call) && (slices.ContainsFunc(legs, follows) || len(leg.Steps) > 0) {
			return leg.Call
		}
	}
	return store.Call{}
}

// isTaken leaves out a phone that has answered second, and a mobile's own mailbox.
func isTaken(c store.Call) bool {
	return !c.AnsweredAt.IsZero() && c.Cause != store.CauseCancelled && (c.Handler != store.HandlerMobile || hasUser(c))
}

func (c *course) addNotes(leg store.TracedLeg) {
	v := visit{entered: leg.StartedAt, wait: leg.EndedAt.Sub(leg.StartedAt), refused: leg.AnsweredAt.IsZero()}
	for _, s := range leg.Steps {
		switch what := store.Course(s.Outcome); what {
		case store.CourseGroup:
			v.queue = s.Detail
			c.addNoted(kindGroup, s)
		case store.CourseUser:
			c.addNoted(kindUser, s)
		case store.CourseWithheld:
			c.unseen = true
		case store.CourseMessage:
			c.message = true
		default:
			v.result, v.wait = what, s.At.Sub(leg.StartedAt)
		}
	}
	if leg.Handler == store.ApplicationQueue && (v.result != "" || !leg.EndedAt.IsZero()) {
		c.visits = append(c.visits, v)
	}
}

func (c *course) addNoted(kind string, s store.CallStep) {
	if s.Detail != "" { // it may have been erased
		c.hops = append(c.hops, hop{party: c.names.find(kind, s.Detail, ""), at: s.At})
	}
}

// addLeg adds a hop if the leg leads to somebody who can take the call.
func (c *course) addLeg(leg store.Call) {
	h := hop{party: c.names.remote(c.customer, leg), at: leg.StartedAt, ended: leg.EndedAt, cause: leg.Cause}
	if isTaken(leg) {
		h.answered = leg.AnsweredAt
	}
	switch {
	case isOutbound(leg) && c.isCallee(leg):
		c.unseen = c.unseen || hasUser(leg) && c.masksCaller(leg)
	case takesOver(leg):
	case isOutbound(leg), leg.RootID() != c.legs[0].RootID():
		return
	case leg.Handler == store.ApplicationConference:
		h.party = v1.CallParty{Kind: kindConference}
	case leg.Handler == store.ApplicationProgram && !c.dialsAfter(leg):
		h.party = v1.CallParty{Kind: kindApplication}
	case leg.Handler == store.ApplicationVoiceMail:
		c.mailboxAt = leg.AnsweredAt
		return
	default:
		return
	}
	c.hops = append(c.hops, h)
}

// isCallee reports whether an outbound leg ends at a party other than the caller.
func (c *course) isCallee(leg store.Call) bool {
	switch {
	case isOutbound(c.caller) && (leg.ID == c.caller.ID || leg.StartedAt.Before(c.caller.AnsweredAt)):
		return false
	case leg.Handler == store.HandlerMobile:
		return hasUser(leg)
	case isHairpin(leg): // the customer has the other end too, unless the number is another customer's
		return leg.RootID() == c.legs[0].RootID() &&
			!slices.ContainsFunc(c.legs[1:], func(l store.TracedLeg) bool { return !isOutbound(l.Call) && l.To == leg.To })
	}
	return true
}

// masksCaller reports whether a phone was shown no number, or one that an application has chosen.
func (c *course) masksCaller(phone store.Call) bool {
	return phone.From == "" || phone.From == store.Anonymous ||
		c.caller.Handler == store.ApplicationProgram && !hasUser(c.caller) && numbered(phone.From) != numbered(c.caller.From)
}

func (c *course) dialsAfter(leg store.Call) bool {
	return len(c.hops) > 0 && !c.hops[len(c.hops)-1].at.Before(leg.StartedAt) ||
		slices.ContainsFunc(c.legs, func(l store.TracedLeg) bool { return isOutbound(l.Call) && l.StartedAt.After(leg.StartedAt) })
}

func (c *course) destinations() (first v1.CallParty, further []v1.CallParty) {
	for _, h := range c.hops {
		if first = cmp.Or(first, h.party); h.party != first && !slices.Contains(further, h.party) {
			further = append(further, h.party)
		}
	}
	if leg := c.legs[0].Call; isOutbound(leg) {
		return cmp.Or(first, c.names.remote(c.customer, leg)), further
	}
	return cmp.Or(first, numbered(c.caller.To)), further
}
