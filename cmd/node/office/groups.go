package office

import (
	"github.com/conclave-voice/conclave/office/codes"
	"github.com/conclave-voice/conclave/office/groups"
	"github.com/conclave-voice/conclave/office/queue"
	"github.com/conclave-voice/conclave/store"
)

// addGroups lets the dialer ring groups, and registers the queues and their agents' codes.
func (s *System) addGroups() {
	core := s.config.Core
	s.Groups = groups.New(s.State, s.Activity, core.Node.Clock)
	core.Dialer.Groups = s.Groups
	queues := queue.New(core.Node, core.Dialer, core.Directory, s.Groups)
	core.Register(store.ApplicationQueue, queues)
	core.Register(store.ApplicationAgents, codes.Agents{Groups: s.Groups, Directory: core.Directory})
	s.background(queues.Run)
}
