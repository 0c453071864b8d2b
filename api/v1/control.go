package v1

import (
	"encoding/json"
	"time"
)

// LiveCall is a call that is going on.
type LiveCall struct {
	ID            string    `json:"id"`
	ParentID      string    `json:"parentId,omitempty" doc:"The call whose program has made this one"`
	CustomerID    string    `json:"customerId,omitempty"`
	AccountID     string    `json:"accountId,omitempty"`
	ApplicationID string    `json:"applicationId,omitempty"`
	Direction     string    `json:"direction" enum:"in,out"`
	From          string    `json:"from"`
	To            string    `json:"to"`
	Status        string    `json:"status" enum:"ringing,answered"`
	StartedAt     time.Time `json:"startedAt"`
	AnsweredAt    time.Time `json:"answeredAt,omitzero"`
	Node          Place     `json:"node"`
	ConferenceID  string    `json:"conferenceId,omitempty" doc:"That it is in. Two who talk to one another are in one, too"`
	RoomName      string    `json:"roomName,omitempty"`
	ParticipantID string    `json:"participantId,omitempty"`
	Muted         bool      `json:"muted,omitempty"`
	Held          bool      `json:"held,omitempty"`
	Queue         string    `json:"queue,omitempty" doc:"That it waits in"`
}

// Live is a list of what is going on.
type Live[T any] struct {
	Items   []T    `json:"items" nullable:"false"`
	Next    string `json:"next,omitempty" doc:"Cursor for after; left out on the last page"`
	Partial bool   `json:"partial,omitempty" doc:"A node has not answered. Sites that are known to be cut off are not asked"`
}

// Target is who is called: one of the three.
type Target struct {
	Number string `json:"number,omitempty" maxLength:"64" example:"+49 89 1234567"`
	User   string `json:"user,omitempty" maxLength:"255" doc:"A SIP user of the customer; all of its telephones ring"`
	SIP    string `json:"sip,omitempty" maxLength:"255" doc:"A SIP URI at a host that the application is trusted with"`
}

// Script is how a call goes on: one of the two.
type Script struct {
	URL   string            `json:"url,omitempty" maxLength:"2000" doc:"Of a program that is asked for verbs"`
	Verbs []json.RawMessage `json:"verbs,omitempty" doc:"As a program would answer"`
}

// NewCall asks for a call. It has one of application, url, verbs and join.
type NewCall struct {
	To          Target `json:"to"`
	From        string `json:"from,omitempty" maxLength:"64" doc:"An access number of the customer, to be shown"`
	Rings       int    `json:"ringSeconds,omitempty" minimum:"1" maximum:"45"`
	Application string `json:"application,omitempty" maxLength:"255" doc:"That steers it when it is answered: id or name"`
	Script
	Join      string          `json:"join,omitempty" maxLength:"64" doc:"A call whose conference it comes into. If that talks to one other, they become a conference"`
	StatusURL string          `json:"statusUrl,omitempty" maxLength:"2000" doc:"Is told by HTTP how the call goes"`
	Tag       json.RawMessage `json:"tag,omitempty" doc:"An object that the program is told as customerData"`
}

// Switch turns something on or off.
type Switch struct {
	On bool `json:"on"`
}

// Words are what a caller is to hear.
type Words struct {
	Text     string `json:"text" minLength:"1" maxLength:"4000"`
	Language string `json:"language,omitempty" maxLength:"35"`
}

// Sound is a file that a caller is to hear.
type Sound struct {
	URL string `json:"url" minLength:"1" maxLength:"2000" doc:"WAV or MP3"`
}

// Keys are pressed for a caller's telephone to hear.
type Keys struct {
	Keys string `json:"keys" minLength:"1" maxLength:"64" doc:"w is a pause of half a second" example:"12w34#"`
}

// OtherCall names one.
type OtherCall struct {
	Call string `json:"call" minLength:"1" maxLength:"64" doc:"Its id"`
}

// Joining brings a call into the conference of another.
type Joining struct {
	OtherCall
	Role string `json:"role,omitempty" enum:"moderator,speaker,listen-only" doc:"Left out: speaker"`
}

// Commanded is what a command was about.
type Commanded struct {
	CallID        string `json:"callId,omitempty"`
	RoomID        string `json:"roomId,omitempty" doc:"Of the conference on the spot. Its callers are in a moment later"`
	ParticipantID string `json:"participantId,omitempty" doc:"Of the program in its conference"`
}

// Stream asks for audio to a program.
type Stream struct {
	URL        string            `json:"url" minLength:"1" maxLength:"2000" example:"wss://example.com/audio"`
	Format     string            `json:"format,omitempty" enum:"jambonz,twilio" doc:"Left out: jambonz"`
	Mix        string            `json:"mixType,omitempty" enum:"mono,stereo,mixed,speakers" doc:"Of a call: the caller, the caller and what it hears, or both in one. Of a conference: all in one, or each speaker by itself. Left out: mono"`
	SampleRate int               `json:"sampleRate,omitempty" enum:"8000,16000,24000,32000,48000" doc:"Both ways. Left out: 8000"`
	Name       string            `json:"name,omitempty" maxLength:"100" doc:"Of the program as a participant of a conference"`
	OneWay     bool              `json:"oneWay,omitempty" doc:"What the program sends is not heard"`
	Metadata   map[string]string `json:"metadata,omitempty" doc:"Is told to the program first"`
}

// Queue is one of an account that somebody is in.
type Queue struct {
	Name        string       `json:"name"`
	Waiting     int          `json:"waiting" doc:"Callers, with those who are to be called back"`
	LongestWait int          `json:"longestWaitSeconds"`
	Agents      int          `json:"agentsWaiting"`
	Talking     int          `json:"talking" doc:"Callers who are with an agent"`
	Callers     []QueuedCall `json:"callers" nullable:"false" doc:"The next one first; 100 at most"`
}

// QueuedCall is a caller who waits.
type QueuedCall struct {
	CallID   string    `json:"callId"`
	Priority int       `json:"priority" doc:"The lowest is first"`
	Since    time.Time `json:"since"`
	Callback bool      `json:"callback,omitempty" doc:"It has hung up, and is called when it is its turn"`
}
