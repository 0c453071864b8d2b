package outbound

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/store"
)

// followHours makes the call to the present destination of opening hours. Like callee.forwardAlways, it comes before the call to the
// group is authorized. A call that it does not forward ends as one to a group without members.
func (g groupCall) followHours(ctx context.Context, payer store.Account, target dialplan.Target) (id store.CallID, forwarded bool) {
	if g.group.Hours == nil || g.dialer.Gate.Check(ctx, payer, target) != nil {
		return "", false
	}
	for _, to := range g.group.Hours.During(g.dialer.Groups.Period(g.group)) {
		id, forwarded = g.forward(ctx, to, dialplan.ForwardAlways)
		if forwarded {
			break
		}
	}
	return id, forwarded
}

func (g groupCall) explainHours() string {
	period := g.dialer.Groups.Period(g.group)
	to := strings.Join(g.group.Hours.During(period), ", or if that is refused to ")
	return fmt.Sprintf("its opening hours say %q now, so the call goes to %s", period, cmp.Or(to, "nobody"))
}
