package users

import (
	"context"
	"fmt"
	"slices"
	"strings"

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
		err := s.Provision(ctx, "routes", "add", s.title(e.Name), "--kind", "emergency", "--number", s.emergencyNumber(e.Name))
		if err == nil {
			continue
		}
		says := func(text string) bool { return strings.Contains(err.Error(), text) }
		if !says("unknown flag") && !says("unexpected property") && !says("upgrade it first") {
			return err
		}
		needsIt := func(story model.Episode) bool { return slices.Contains(story.Parties(), e.Name) }
		s.plan.Episodes = slices.DeleteFunc(slices.Clone(s.plan.Episodes), needsIt)
	}
	return s.trustEmergencyServices(ctx)
}

// trustEmergencyServices names their addresses in rules, because only a trusted network makes callbacks.
func (s setup) trustEmergencyServices(ctx context.Context) error {
	for i, e := range slices.DeleteFunc(s.carriers(), func(e model.Endpoint) bool { return !e.Emergency }) {
		address := s.phones[e.Name].device.Local().Addr()
		position, source := fmt.Sprint(s.Serial%1e9+2+int64(i)), fmt.Sprint(address, "/", address.BitLen())
		err := s.Provision(ctx, "rules", "add", "trust", "--position", position, "--source", source, "--called", s.trustedPattern())
		if err != nil {
			return err
		}
	}
	return nil
}
