package clustering

import "github.com/conclave-voice/conclave/cluster/membership"

// The levels of gossip.Level that gate features.
const (
	levelDialOut      = 1
	levelWhisper      = 2 // and moving callers from a local conference to the main one
	levelSRTP         = 3
	levelApplications = 4
	levelRateStates   = 6 // and callback phones without a grant
	levelNodeTLS      = 7 // and encrypted call state in the Raft log
	levelDialPlan     = 8
	levelOffice       = 9
	levelCallControl  = 10
	levelMeetings     = 11
	levelGroups       = 12
	levelRecognition  = 12
)

// Features gates features during a rolling upgrade. Each method returns an error until all live nodes support one.
type Features struct{ view *membership.View }

// CallsOut gates outbound calls, which an older node could not take over.
func (f Features) CallsOut() error { return f.view.Supports(levelDialOut) }

// TalksAside gates whisper, which an older node would let everyone hear.
func (f Features) TalksAside() error { return f.view.Supports(levelWhisper) }

// Modern gates encrypted calls and REGISTER. An older node would take over such a call unencrypted.
func (f Features) Modern() error { return f.view.Supports(levelSRTP) }

// Steers gates call control by customer applications. An older node would take over such a call as one to a room.
func (f Features) Steers() error { return f.view.Supports(levelApplications) }

// UngrantedCallbacks gates the callback phones that customers list for themselves.
func (f Features) UngrantedCallbacks() error { return f.view.Supports(levelRateStates) }

// RateStates gates blocked and removed rates.
func (f Features) RateStates() error { return f.view.Supports(levelRateStates) }

// DialPlan gates the calls and the call state that came with the dial plan.
func (f Features) DialPlan() error { return f.view.Supports(levelDialPlan) }

// OfficeFeatures gates extensions, groups, feature codes and all that goes with them.
func (f Features) OfficeFeatures() error { return f.view.Supports(levelOffice) }

// CallControl gates the commands, verbs, tokens and call state that came with switchboards.
func (f Features) CallControl() error { return f.view.Supports(levelCallControl) }

// Meetings gates video, the lobby and chat.
func (f Features) Meetings() error { return f.view.Supports(levelMeetings) }

// Groups gates breakout rooms and interpreters. An older node would let its callers hear one another across rooms.
func (f Features) Groups() error { return f.view.Supports(levelGroups) }

// Recognition gates captions, which an older node would not announce, and the verbs that recognize speech.
func (f Features) Recognition() error { return f.view.Supports(levelRecognition) }
