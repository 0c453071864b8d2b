package office

import (
	"github.com/conclave-voice/conclave/callflow/notifier"
	"github.com/conclave-voice/conclave/office/frontdesk"
	"github.com/conclave-voice/conclave/office/messaging"
	"github.com/conclave-voice/conclave/office/presence"
	"github.com/conclave-voice/conclave/store"
)

// addPresence serves PUBLISH and subscriptions to presence. It needs Forwarding and Notifier.
func (s *System) addPresence() {
	core := s.config.Core
	c := presence.Config{Node: core.Node, Directory: core.Directory, Registrar: core.Registrar, State: s.State, Settings: s.Forwarding}
	if s.config.Peers != nil {
		c.Cluster = s.config.Peers
	}
	s.Presence = presence.New(c)
	s.Notifier.Register(s.Presence.Package())
	s.Presence.Watch(func(customer store.CustomerID, username string) {
		s.Notifier.Changed(presence.Event, notifier.Resource{Customer: customer, Name: username})
	})
	core.Handle("PUBLISH", s.Presence.Publications.Serve)
	s.background(s.Presence.Run)
}

// addMessages serves MESSAGE, and sends the notices of emergency calls.
func (s *System) addMessages() {
	core := s.config.Core
	c := messaging.Config{Node: core.Node, Directory: core.Directory, Registrar: core.Registrar, State: s.State}
	if s.config.Peers != nil {
		c.Peers = s.config.Peers
		s.config.Peers.ServePhones(core.Registrar)
	}
	messages := messaging.New(c)
	core.Handle("MESSAGE", messages.Serve)
	core.Node.InDialog.Message = messaging.NewInCall(core.Members).Serve
	core.Emergency.Desk = frontdesk.New(frontdesk.Config{
		Node: core.Node, Directory: core.Directory, Users: s.config.Reader, State: s.State, Messages: messages, Email: s.config.VoiceMail.Email,
	})
	s.background(messages.Run)
}
