package office

import (
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/office/attendant"
	"github.com/conclave-voice/conclave/office/codes"
	"github.com/conclave-voice/conclave/office/groups"
	"github.com/conclave-voice/conclave/office/presence"
	"github.com/conclave-voice/conclave/office/queue"
	"github.com/conclave-voice/conclave/store"
)

// addGroups lets the dialer ring groups, and registers queues, menus, and the codes of agents and night keys.
func (s *System) addGroups() {
	core := s.config.Core
	s.Groups = groups.New(s.State, s.Activity, core.Node.Clock)
	core.Dialer.Groups = s.Groups
	queues := queue.New(core.Node, core.Dialer, core.Directory, s.Groups, queue.Agents{Offline: s.isOffline, Clustered: s.config.Peers != nil})
	core.Register(store.ApplicationQueue, queues)
	core.Register(store.ApplicationAgents, codes.Agents{Groups: s.Groups, Directory: core.Directory})
	core.Register(store.ApplicationMenu, attendant.Application{Directory: core.Directory})
	core.Register(store.ApplicationNight, codes.Night{Keys: s.Groups.Night, Directory: core.Directory, Trail: s.config.Trail})
	s.background(queues.Run)
}

// isOffline reports whether a user has neither a reachable phone nor a mobile.
func (s *System) isOffline(customer store.CustomerID, user store.SIPUser) bool {
	return s.Presence.Of(customer, user).Status == presence.Offline && s.Forwarding.Destination(customer, user, dialplan.ForwardMobile) == ""
}
