package office

import (
	"github.com/conclave-voice/conclave/callflow/notifier"
)

// addNotifier builds the service with which the features register their event packages.
func (s *System) addNotifier() {
	core := s.config.Core
	c := notifier.Config{
		Node: core.Node, State: s.State, Registrar: core.Registrar, Users: core.Directory, Realm: core.Directory.Realm, Login: core.Login,
		Addresses: core.Node.Legs.Ports.Service, Polled: []notifier.PolledPackage{core.Rosters},
	}
	if peers := s.config.Peers; peers != nil {
		c.HasSitePeers = func() bool { return len(peers.Topology.View.SitePeers()) > 0 }
	}
	s.Notifier = notifier.New(c)
	s.background(s.Notifier.Run)
}
