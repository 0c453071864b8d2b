package v1

// CallLine is a switchboard's view of a live call.
type CallLine struct {
	User        string `json:"user,omitempty" doc:"The SIP user whose phone has the call. Each phone that rings has a call of its own"`
	State       string `json:"state,omitempty" enum:"calling,ringing,active,holding,held,parked" doc:"calling: the caller waits for an answer. ringing: the callee rings. holding: its phone has put the call on hold. held: a command has. parked: the call stands for a park slot"`
	Remote      string `json:"remote,omitempty" doc:"The other party's number or user name, as the phone or the slot's lamp shows it"`
	RemoteName  string `json:"remoteName,omitempty"`
	OtherCallID string `json:"otherCallId,omitempty" doc:"The other party's call, which is the one to hold, transfer or park"`
	Slot        int    `json:"slot,omitempty" doc:"The park slot, in the state parked"`
	Answerable  bool   `json:"answerable,omitempty" doc:"The phone rings, and has said that it can be answered remotely"`

	HairpinCallID string `json:"hairpinCallId,omitempty" doc:"The other end of a call inside the node, as to a group or a mailbox"`

	Recording         bool `json:"recording,omitempty" doc:"The phone's conversation is being recorded. Only if the customer may record calls"`
	CanStartRecording bool `json:"canStartRecording,omitempty" doc:"record-phone would start a recording"`
	CanStopRecording  bool `json:"canStopRecording,omitempty" doc:"record-phone would stop the recording"`
}

// Parking asks to park a call.
type Parking struct {
	Slot int `json:"slot,omitempty" minimum:"1" maximum:"9" doc:"Default: the first free one"`
}
