package usersettings

import (
	"errors"
	"time"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

// ForwardRule is a user's forwarding for one condition. Its field names are the stored format.
type ForwardRule struct {
	// To is dialled as the user would dial it. It stays when the rule is turned off, so that a code can turn it on again.
	To string `json:"To"`
	On bool   `json:"On,omitzero"`
}

// Forwarding is a view of the settings of all users. Any goroutine may use it.
type Forwarding struct {
	rules        officestate.Table[ForwardRule] // a record for each condition, so that concurrent changes at two sites both last
	doNotDisturb officestate.Table[bool]
}

// NewForwarding returns the settings in a node's office state.
func NewForwarding(state *officestate.State) *Forwarding {
	return &Forwarding{
		rules:        officestate.NewTable[ForwardRule](state, "forwarding", officestate.Durable),
		doNotDisturb: officestate.NewTable[bool](state, "do-not-disturb", officestate.Durable),
	}
}

// Rule returns a user's rule, which is the zero value if it has never been set.
func (s *Forwarding) Rule(customer store.CustomerID, user store.SIPUser, c dialplan.ForwardCondition) ForwardRule {
	r, _ := s.rules.Get(officestate.UserKey(customer, user, string(c)))
	return r
}

// Destination returns where a user's calls are forwarded under a condition, or "".
func (s *Forwarding) Destination(customer store.CustomerID, user store.SIPUser, c dialplan.ForwardCondition) string {
	if r := s.Rule(customer, user, c); r.On {
		return r.To
	}
	return ""
}

// Forward turns a forwarding on, or off if the destination is empty.
func (s *Forwarding) Forward(customer store.CustomerID, user store.SIPUser, c dialplan.ForwardCondition, to string) error {
	return s.Edit(customer, user, map[dialplan.ForwardCondition]string{c: to}, nil)
}

// Edit is Forward for several conditions, and SetDoNotDisturb unless that is nil. If one change is refused, none is made.
func (s *Forwarding) Edit(customer store.CustomerID, user store.SIPUser, destinations map[dialplan.ForwardCondition]string,
	doNotDisturb *bool) error {
	var batch officestate.Batch
	for c, to := range destinations {
		r := ForwardRule{To: to, On: true}
		if to == "" && c == dialplan.ForwardMobile { // no code turns it on again
			r = ForwardRule{}
		} else if to == "" {
			r = ForwardRule{To: s.Rule(customer, user, c).To}
		} else if err := store.ValidateDestination("destination of the forwarding", to); err != nil {
			return err
		}
		s.rules.PutIn(&batch, officestate.UserKey(customer, user, string(c)), r, time.Time{})
	}
	if doNotDisturb != nil {
		s.doNotDisturb.PutIn(&batch, officestate.UserKey(customer, user, ""), *doNotDisturb, time.Time{})
	}
	return batch.Write()
}

// FollowUser points a customer's forwardings to a user at its new name. An empty one removes them.
func (s *Forwarding) FollowUser(customer store.CustomerID, old, name string) (err error) {
	for _, e := range s.rules.List(customer, "") {
		if to, found := store.Renamed(e.Value.To, old, name); found {
			err = errors.Join(err, s.rules.Put(e.Key, ForwardRule{To: to, On: e.Value.On && to != ""}, time.Time{}))
		}
	}
	return err
}

// DoNotDisturb reports whether a user's phones must not ring.
func (s *Forwarding) DoNotDisturb(customer store.CustomerID, user store.SIPUser) bool {
	on, _ := s.doNotDisturb.Get(officestate.UserKey(customer, user, ""))
	return on
}

// SetDoNotDisturb turns do not disturb on or off. Off is written too, so that it wins over an earlier change at a site that is cut off.
func (s *Forwarding) SetDoNotDisturb(customer store.CustomerID, user store.SIPUser, on bool) error {
	return s.Edit(customer, user, nil, &on)
}

// Watch has f called after a setting of a user has changed at any node. userKey is a store.SIPUser.Key. f must not block.
func (s *Forwarding) Watch(f func(customer store.CustomerID, userKey string)) {
	changed := func(k officestate.Key) { f(k.Customer, k.Owner) }
	s.rules.Watch(changed)
	s.doNotDisturb.Watch(changed)
}
