package registrar

import (
	"slices"

	"github.com/conclave-voice/conclave/store"
)

// Registration is a REGISTER that this node has accepted.
type Registration struct {
	User     store.SIPUser
	Customer store.CustomerID
	// Phones are the bindings that it has added or refreshed. There are none if it has only removed or queried bindings.
	Phones []Binding
	// New is set unless each of them merely refreshes a binding: the phone has started, or has moved to another flow or node.
	New bool
}

// Watch has f called after the response to each accepted REGISTER, at the node that has received it. f must not block. Call Watch
// before the first request.
func (s *Service) Watch(f func(Registration)) { s.watchers = append(s.watchers, f) }

// registrationOf compares a user's bindings before and after a REGISTER.
func registrationOf(user store.SIPUser, customer store.CustomerID, before, after []Binding) Registration {
	r := Registration{User: user, Customer: customer}
	for _, b := range after {
		i := slices.IndexFunc(before, func(old Binding) bool { return old.key() == b.key() })
		if i >= 0 && before[i].Changed.Equal(b.Changed) {
			continue
		}
		r.Phones = append(r.Phones, b)
		r.New = r.New || i < 0 || before[i].CallID != b.CallID || before[i].Flow != b.Flow || before[i].Proof != b.Proof
	}
	return r
}
