package outbound

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/dialplan"
)

// byIntercom reports whether the user's phones are asked to answer by themselves. That opens a microphone, so it holds only for the
// very call that a named colleague has dialled. The room keeps its mark, but a forwarding, a redirect or a transfer has another origin.
func (c callee) byIntercom(ctx context.Context) bool {
	in := &c.in
	direct := in.Origin == dialplan.FromForwarding && in.Waiting.dialled && c.user.Username != ""
	return in.Room.Forward.Intercom && direct && !in.Caller.Withheld && in.Caller.IMS == nil && c.office(ctx).Intercom
}
