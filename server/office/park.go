package office

import (
	"github.com/conclave-voice/conclave/office/park"
	"github.com/conclave-voice/conclave/office/pickup"
	"github.com/conclave-voice/conclave/store"
)

// addParkAndPickup registers the two applications that take a call over.
func (s *System) addParkAndPickup() {
	core := s.config.Core
	slots, picks := park.New(core.Node, core.Dialer, core.Directory), pickup.New(core.Node, core.Dialer, core.Directory)
	core.Register(store.ApplicationPark, slots)
	core.Register(store.ApplicationPickup, picks)
	if p := s.config.Peers; p != nil {
		slots.Join(park.Cluster{Topology: p.Topology, Client: p.Client}, p.Server)
		picks.Join(pickup.Cluster{Topology: p.Topology, Client: p.Client}, p.Server)
	}
}
