package office

import "github.com/conclave-voice/conclave/office/colleagues"

// addSoftphone serves the list of colleagues. In all else the page is an ordinary phone.
func (s *System) addSoftphone() {
	c := s.config
	list := colleagues.New(c.Core.Node, c.Reader, c.Core.TURN)
	list.Settings = c.Core.Directory.Settings
	c.Core.Handle("OPTIONS", list.Serve)
}
