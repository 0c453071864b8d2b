package office

import "github.com/conclave-voice/conclave/callflow/lamps"

// addLamps serves the busy lamps.
func (s *System) addLamps() {
	lamps.Package{Board: s.Activity, Directory: s.config.Core.Directory, Forwarding: s.Forwarding}.Serve(s.Notifier)
}
