package office

import (
	"github.com/conclave-voice/conclave/office/forwardcodes"
	"github.com/conclave-voice/conclave/office/forwarding"
	"github.com/conclave-voice/conclave/office/speeddial"
	"github.com/conclave-voice/conclave/store"
)

// addForwarding gives the dialer the users' forwarding and speed dials, and registers the codes that set a forwarding.
func (s *System) addForwarding() {
	core := s.config.Core
	s.Forwarding = forwarding.New(s.State)
	core.Dialer.Forwarding, core.Dialer.SpeedDials = s.Forwarding, speeddial.New(s.State)
	core.Register(store.ApplicationForwarding, forwardcodes.New(s.Forwarding, core.Dialer, core.Directory, s.config.Trail))
}
