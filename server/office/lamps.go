package office

import "github.com/conclave-voice/conclave/office/lamps"

// addLamps serves the busy lamps.
func (s *System) addLamps() {
	lamps.Package{
		Board: s.Activity, Directory: s.config.Core.Directory, Forwarding: s.Forwarding, Mailboxes: s.Mailboxes, Night: s.Groups.Night,
	}.Serve(s.Notifier)
}
