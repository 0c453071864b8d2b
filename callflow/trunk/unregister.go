package trunk

import (
	"context"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// obsolete removes and returns the registrations that none of the carriers needs. Their registrars would go on sending calls to this node.
func (d *CarrierHealth) obsolete(carriers []store.Carrier) (list []*signaling.Registration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for id, s := range d.states {
		needs := func(c store.Carrier) bool { return c.ID == id && sameBinding(s.as, c) }
		if s.register != nil && !slices.ContainsFunc(carriers, needs) {
			list = append(list, s.register)
			s.register, s.failedRegistrations = nil, streak{}
		}
	}
	return list
}

// sameBinding ignores the credentials: a registration with new ones replaces the old, and the old password may get the node banned.
func sameBinding(a, b store.Carrier) bool {
	x, y := registration(a), registration(b)
	x.Credentials, y.Credentials = nil, nil
	return reflect.DeepEqual(x, y)
}

// unregister ends registrations. One that fails to end expires at its registrar.
func unregister(ctx context.Context, timeout time.Duration, list []*signaling.Registration) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var ends sync.WaitGroup
	for _, r := range list {
		ends.Go(func() { _ = r.End(ctx) })
	}
	ends.Wait()
}
