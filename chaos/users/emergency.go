package users

import (
	"context"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/model"
)

// emergencyNumber is no real one, so only the run's own route takes it.
func (d directory) emergencyNumber(service string) string {
	return fmt.Sprintf("7%05d", (d.serial+int64(d.index[service]))%1e5)
}

// setEmergencyRoutes routes the emergency services' numbers. If a node's build has no such routes, their episodes are left out.
func (s setup) setEmergencyRoutes(ctx context.Context) error {
	for _, e := range s.carriers() {
		if !e.Emergency {
			continue
		}
		route := admin.Fields{"carrier": s.title(e.Name), "kind": "emergency", "prefix": s.emergencyNumber(e.Name), "weight": 1}
		if err := s.Provision(ctx, admin.Post("/routes", route)); s.lacks("emergency routes", err) {
			s.leaveOut(e.Name)
		} else if err != nil {
			return err
		}
	}
	return s.trustEmergencyServices(ctx)
}

// trustEmergencyServices names their addresses in rules, because only a trusted network makes callbacks.
func (s setup) trustEmergencyServices(ctx context.Context) error {
	for i, e := range slices.DeleteFunc(s.carriers(), func(e model.Endpoint) bool { return !e.Emergency }) {
		address := s.phones[e.Name].device.Local().Addr()
		rule := admin.Fields{"action": "trust", "position": s.Serial%1e9 + 2 + int64(i), "called": s.trustedPattern(),
			"source": fmt.Sprint(address, "/", address.BitLen())}
		if err := s.Provision(ctx, admin.Post("/call-rules", rule)); err != nil {
			return err
		}
	}
	return nil
}
