package v1

import (
	"encoding/json"
	"time"
)

// LiveCall is a call in progress.
type LiveCall struct {
	ID            string    `json:"id"`
	ParentID      string    `json:"parentId,omitempty" doc:"The call whose application placed this one"`
	CustomerID    string    `json:"customerId,omitempty"`
	AccountID     string    `json:"accountId,omitempty"`
	PayerID       string    `json:"payerAccountId,omitempty" doc:"The account that pays for a forwarded call of another account's application. It may end the call"`
	ApplicationID string    `json:"applicationId,omitempty"`
	Direction     string    `json:"direction" enum:"in,out"`
	From          string    `json:"from"`
	To            string    `json:"to"`
	Status        string    `json:"status" enum:"ringing,answered"`
	StartedAt     time.Time `json:"startedAt"`
	AnsweredAt    time.Time `json:"answeredAt,omitzero"`
	Node          Place     `json:"node"`
	ConferenceID  string    `json:"conferenceId,omitempty" doc:"The conference that it is in. A two-party bridge is a conference too"`
	RoomName      string    `json:"roomName,omitempty"`
	ParticipantID string    `json:"participantId,omitempty"`
	Muted         bool      `json:"muted,omitempty"`
	Held          bool      `json:"held,omitempty"`
	Queue         string    `json:"queue,omitempty" doc:"The queue that it waits in"`
	Stream        string    `json:"stream,omitempty" doc:"The host to which its audio is streamed"`
	CallLine
}

// Live is a list of objects that are active now.
type Live[T any] struct {
	Items   []T    `json:"items" nullable:"false"`
	Next    string `json:"next,omitempty" doc:"Cursor for after. Absent on the last page"`
	Partial bool   `json:"partial,omitempty" doc:"A node did not respond. Sites known to be unreachable are not queried"`
}

// Target is a callee. Set one of its three alternatives.
type Target struct {
	Number string `json:"number,omitempty" maxLength:"64" example:"+49 89 1234567"`
	User   string `json:"user,omitempty" maxLength:"255" doc:"A SIP user of the customer; all its phones ring"`
	SIP    string `json:"sip,omitempty" maxLength:"255" doc:"A SIP URI at a host that the application may call"`
}

// Script says how a call continues. Set one of its two alternatives.
type Script struct {
	URL   string            `json:"url,omitempty" maxLength:"2000" doc:"URL of an application that returns verbs"`
	Verbs []json.RawMessage `json:"verbs,omitempty" doc:"Verbs, as an application would return them"`
}

// NewCall asks for a call. It has one of application, url, verbs and join.
type NewCall struct {
	To          Target `json:"to"`
	From        string `json:"from,omitempty" maxLength:"64" doc:"Caller ID: an access number of the customer"`
	Rings       int    `json:"ringSeconds,omitempty" minimum:"1" maximum:"45"`
	Application string `json:"application,omitempty" maxLength:"255" doc:"The application that controls the answered call: id or name"`
	Script
	Join      string          `json:"join,omitempty" maxLength:"64" doc:"A call whose conference it joins. A two-party bridge becomes a conference"`
	StatusURL string          `json:"statusUrl,omitempty" maxLength:"2000" doc:"Receives call status by HTTP"`
	Tag       json.RawMessage `json:"tag,omitempty" doc:"An object that is sent to the application as customerData"`
}

// Switch turns something on or off.
type Switch struct {
	On bool `json:"on"`
}

// Words is an announcement for a caller.
type Words struct {
	Text     string `json:"text" minLength:"1" maxLength:"4000"`
	Language string `json:"language,omitempty" maxLength:"35"`
}

// Sound is a file to play to a caller.
type Sound struct {
	URL string `json:"url" minLength:"1" maxLength:"2000" doc:"WAV or MP3"`
}

// Keys are DTMF digits to send to a caller's phone.
type Keys struct {
	Keys string `json:"keys" minLength:"1" maxLength:"64" doc:"DTMF digits; w pauses for half a second" example:"12w34#"`
}

// OtherCall identifies a second call.
type OtherCall struct {
	Call string `json:"call" minLength:"1" maxLength:"64" doc:"Id of the other call"`
}

// Joining brings a call into the conference of another.
type Joining struct {
	OtherCall
	Role string `json:"role,omitempty" enum:"moderator,speaker,listen-only" doc:"Default: speaker"`
}

// Commanded identifies the subject of a command.
type Commanded struct {
	CallID        string `json:"callId,omitempty"`
	RoomID        string `json:"roomId,omitempty" doc:"Room of the ad-hoc conference. Its callers join a moment later"`
	ParticipantID string `json:"participantId,omitempty" doc:"The application's participant id in the conference"`
	Slot          int    `json:"slot,omitempty" doc:"The slot in which the call is parked"`
}

// Stream requests an audio stream to an application.
type Stream struct {
	URL        string            `json:"url" minLength:"1" maxLength:"2000" example:"wss://example.com/audio"`
	Format     string            `json:"format,omitempty" enum:"jambonz,twilio" doc:"Default: jambonz"`
	Mix        string            `json:"mixType,omitempty" enum:"mono,stereo,mixed,speakers" doc:"For a call: the caller, the caller and the far end, or both mixed. For a conference: the mix, or each speaker separately. Default: mono"`
	SampleRate int               `json:"sampleRate,omitempty" enum:"8000,16000,24000,32000,48000" doc:"In both directions. Default: 8000"`
	Name       string            `json:"name,omitempty" maxLength:"100" doc:"The application's participant name in a conference"`
	OneWay     bool              `json:"oneWay,omitempty" doc:"Audio from the application is not played"`
	Metadata   map[string]string `json:"metadata,omitempty" doc:"Sent to the application first"`
}

// Queue is a non-empty queue of an account.
type Queue struct {
	Name        string       `json:"name"`
	Waiting     int          `json:"waiting" doc:"Waiting callers, including those who await a callback"`
	LongestWait int          `json:"longestWaitSeconds"`
	Agents      int          `json:"agentsWaiting"`
	Talking     int          `json:"talking" doc:"Callers connected to an agent"`
	Callers     []QueuedCall `json:"callers" nullable:"false" doc:"In queue order; at most 100"`
}

// QueuedCall is a waiting caller.
type QueuedCall struct {
	CallID   string    `json:"callId"`
	Priority int       `json:"priority" doc:"Lower values are served first"`
	Since    time.Time `json:"since"`
	Callback bool      `json:"callback,omitempty" doc:"The caller has hung up, and is called back on reaching the front"`
}
