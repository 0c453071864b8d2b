package office

import (
	"github.com/conclave-voice/conclave/office/codes"
	"github.com/conclave-voice/conclave/office/lamps"
	"github.com/conclave-voice/conclave/office/usersettings"
	"github.com/conclave-voice/conclave/store"
)

// addForwarding gives the dialer the users' forwarding and speed dials, and registers the codes that set a forwarding.
func (s *System) addForwarding() {
	core := s.config.Core
	s.Forwarding = usersettings.NewForwarding(s.State)
	core.Dialer.Forwarding, core.Dialer.SpeedDials = s.Forwarding, usersettings.NewSpeedDials(s.State)
	keys := lamps.Keys{Notifier: s.Notifier}
	core.Register(store.ApplicationForwarding, codes.NewForwarding(s.Forwarding, core.Dialer, core.Directory, keys, s.config.Trail))
}
