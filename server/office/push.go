package office

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/registrar/push"
)

// addPush lets mobile apps sleep.
func (s *System) addPush() {
	core := s.config.Core
	c := push.Config{Gateways: s.config.Push, Registrar: core.Registrar, Users: core.Directory, Clock: core.Node.Clock}
	c.Gateways.Load(context.Background()) // before the first REGISTER
	core.Registrar.PushProviders, core.Dialer.Waker = c.Gateways.Providers, push.NewWaker(c)
	s.background(c.Gateways.Run)
	s.background(core.Dialer.Waker.Run)
	s.background(push.Refresher{Config: c, Leads: func() bool { return s.config.Peers == nil || s.config.Peers.IsOldestOfSite() }}.Run)
}
