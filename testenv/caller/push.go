package caller

import (
	"context"
	"net/netip"
	"slices"
	"strings"

	"github.com/emiago/sipgo/sip"
)

// PushProvider is the pn-provider of a line with a PushApp. Its token is its user name.
const PushProvider = "test"

// sleep is the state of a line that rings only after a push (RFC 8599). The line's lock guards it.
type sleep struct {
	granted bool
	pushed  []string // the last Call-IDs
}

func (a Account) askForPush(r *sip.Request) {
	if a.PushApp != "" {
		uri := &r.Contact().Address
		uri.UriParams = slices.Concat(uri.UriParams,
			sip.HeaderParams{{K: "pn-provider", V: PushProvider}, {K: "pn-param", V: a.PushApp}, {K: "pn-prid", V: a.User}})
	}
}

func grantsPush(res *sip.Response) bool {
	h := res.GetHeader("Feature-Caps")
	return h != nil && strings.Contains(h.Value(), `+sip.pns="`+PushProvider+`"`)
}

// Sleeps reports whether the registrar has promised pushes.
func (l *Line) Sleeps() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.sleep.granted
}

func (l *Line) sleepsThrough(invite *sip.Request) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.sleep.granted && !slices.Contains(l.sleep.pushed, invite.CallID().Value())
}

// Wake takes the push for a call, and registers at the first of some servers that works. It reports whether one has.
func (l *Line) Wake(ctx context.Context, callID string, servers ...netip.AddrPort) bool {
	l.mu.Lock()
	l.sleep.pushed = append(l.sleep.pushed[max(0, len(l.sleep.pushed)-maxRinging):], callID)
	l.mu.Unlock()
	return l.reconnect(ctx, 1, servers, 0)
}
