package store

// CallRecording is a customer's settings for the recording of phone calls. Rooms and applications record regardless.
type CallRecording struct {
	// Allowed is the operator's permission. Without it, the settings of users and queues have no effect.
	Allowed bool `json:",omitzero"`
	// Silent and Retention are as in RecordingSettings.
	Silent    bool `json:",omitzero"`
	Retention int  `json:",omitzero"`
}

func (r CallRecording) validate() error { return RecordingSettings{Retention: r.Retention}.validate() }

// RecordCalls says which of a SIP user's calls are recorded.
type RecordCalls string

const (
	RecordCallsOnDemand RecordCalls = ""       // when the user presses Record
	RecordCallsAlways   RecordCalls = "always" // and the user cannot stop that
	RecordCallsOff      RecordCalls = "off"    // the user cannot record; a queue or a colleague still can
)

func (r RecordCalls) validate() error {
	if r != RecordCallsOnDemand && r != RecordCallsAlways && r != RecordCallsOff {
		return invalid("recording of calls", r, "write on-demand, always or off")
	}
	return nil
}
