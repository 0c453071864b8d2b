package codes

import (
	"context"
	"maps"
	"net/netip"
	"slices"
	"strconv"

	"github.com/conclave-voice/conclave/callflow/call"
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

// audit enters the user's changes.
func (s *forwardingSession) audit() {
	var changes []store.FieldChange
	after := s.fields()
	for _, name := range slices.Sorted(maps.Keys(after)) {
		if after[name] != s.before[name] {
			changes = append(changes, store.FieldChange{Name: name, Old: s.before[name], New: after[name]})
		}
	}
	audit(s.call, s.app.trail, "edit-forwarding", store.Object{Kind: "sip-user", ID: s.user.Address(), Name: s.user.Username}, changes...)
}

// audit enters the changes that a call has made, as an operation of the API would.
func audit(c *call.Call, trail Trail, operation string, object store.Object, changes ...store.FieldChange) {
	if len(changes) == 0 || fault.Planted(fault.UserChangesHidden) {
		return
	}
	e := store.TrailEntry{
		ID: store.NewTrailID(), At: c.Now().UTC(), CustomerID: c.Target.CustomerID, Node: c.Node.Place, Operation: operation,
		By: store.Author{Name: c.Party.User, CustomerID: c.Target.CustomerID}, Object: object, Fields: changes,
	}
	if source, err := netip.ParseAddrPort(c.Row.Source); err == nil {
		e.By.Address = source.Addr().String()
	}
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	if err := trail.PutTrailEntry(ctx, e); err != nil {
		c.Log().Error("writing an audit trail entry failed", "user", c.Party.User, "error", err)
	}
}
