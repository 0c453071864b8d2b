package callflow

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/pbx"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

var _ signaling.Acquainted = (*Engine)(nil)

// Knows implements signaling.Acquainted.
func (e *Engine) Knows(host netip.Addr) bool { return len(e.Directory.PBXsAt(host)) > 0 }

// admitByAddress is admit for an INVITE from the address of a PBX. No rule gives it a carrier's trust, and it needs none that admits it.
func (e *Engine) admitByAddress(
	ctx context.Context, c *call.Call, in *signaling.Invite, user store.SIPUser, rules []store.CallRule,
) *call.Rejection {
	barred := e.screenAddress(ctx, c, in, user, rules)
	if barred != nil && !store.IsUrgent(ctx) {
		return barred
	}
	if c.Party.User == "" {
		c.Step("rule", call.OK, "the address of a PBX")
		e.signIn(ctx, c, in, user)
	}
	c.Party.Guesser = e.guesserOf(c, in, false)
	e.Registrar.Track(c, c.Party.User, in.Flow())
	return e.route(ctx, c, in, screened{action: store.RuleDigest, barred: barred})
}

// screenAddress returns why such an INVITE is refused, unless it is an emergency call.
func (e *Engine) screenAddress(
	ctx context.Context, c *call.Call, in *signaling.Invite, user store.SIPUser, rules []store.CallRule,
) *call.Rejection {
	caller := e.callerOf(in.Origin, e.Node.Called(in))
	switch action, rule := screening.Decide(rules, caller); {
	case rule != nil && !admits(action):
		return &call.Rejection{Status: 403, Step: "rule", Detail: fmt.Sprintf("rule %d: %s", rule.Position, action)}
	case pbx.TrustingRule(rules, caller) != nil || e.Node.Carriers.IsAt(in.Source()):
		// Either guess could be wrong: a PBX would present any number, or it would pay for a carrier's calls.
		const why = "the source is the address of both a PBX and a carrier; the operator must change one, or the call rule that trusts it"
		return (&call.Rejection{Status: 403, Step: "rule", Detail: why}).WithWarning(why)
	case in.Transport() != "UDP" || user.PBX.TrustUDP:
		return nil
	}
	// One forged datagram would place a toll call. The ACK that proves its source only follows the callee's answer.
	rejection := e.authenticateIn(ctx, c, in, cmp.Or(e.queryDomain(ctx, in.Origin), user.Domain()), false) // it may name only IP addresses
	if rejection != nil && rejection.Challenge {
		const why = "over UDP a PBX needs its password; or use TCP, or have the operator set --pbx-trust-udp"
		rejection.WithWarning(why).Detail = why
	}
	return rejection
}
