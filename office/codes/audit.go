package codes

import (
	"context"
	"maps"
	"net/netip"
	"slices"
	"strconv"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// Trail is the audit trail; the node's journal.
type Trail interface {
	PutTrailEntry(ctx context.Context, e store.TrailEntry) error
}

// fields returns the user's settings under their names in the API.
func (s *forwardingSession) fields() map[string]string {
	settings, customer := s.app.settings, s.call.Target.CustomerID
	to := func(when dialplan.ForwardCondition) string { return settings.Destination(customer, s.user, when) }
	return map[string]string{
		"always": to(dialplan.ForwardAlways), "busy": to(dialplan.ForwardBusy), "noAnswer": to(dialplan.ForwardNoAnswer),
		"unregistered": to(dialplan.ForwardUnregistered), "doNotDisturb": strconv.FormatBool(settings.DoNotDisturb(customer, s.user)),
	}
}

// audit enters a change as the API would.
func (s *forwardingSession) audit() {
	c, after := s.call, s.fields()
	e := store.TrailEntry{
		ID: store.NewTrailID(), At: c.Now().UTC(), CustomerID: c.Target.CustomerID, Node: c.Node.Place, Operation: "edit-forwarding",
		By:     store.Author{Name: s.user.Username, CustomerID: c.Target.CustomerID},
		Object: store.Object{Kind: "sip-user", ID: s.user.Address(), Name: s.user.Username},
	}
	if source, err := netip.ParseAddrPort(c.Row.Source); err == nil {
		e.By.Address = source.Addr().String()
	}
	for _, name := range slices.Sorted(maps.Keys(after)) {
		if after[name] != s.before[name] {
			e.Fields = append(e.Fields, store.FieldChange{Name: name, Old: s.before[name], New: after[name]})
		}
	}
	if len(e.Fields) == 0 || fault.Planted(fault.UserChangesHidden) {
		return
	}
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	if err := s.app.trail.PutTrailEntry(ctx, e); err != nil {
		c.Log().Error("writing an audit trail entry failed", "user", s.user.Username, "error", err)
	}
}
