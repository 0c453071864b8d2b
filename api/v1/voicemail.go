package v1

import "time"

// Mailbox is a SIP user's voice mail.
type Mailbox struct {
	Username        string  `json:"username"`
	Name            string  `json:"name,omitempty" doc:"The user's display name"`
	Extension       string  `json:"extension,omitempty"`
	New             int     `json:"new" doc:"Messages that have not been heard"`
	Heard           int     `json:"heard"`
	HasPIN          bool    `json:"hasPin" doc:"Without a PIN, only the phones of the user and of its listeners open the mailbox"`
	GreetingSeconds float64 `json:"greetingSeconds,omitempty" doc:"The length of the user's own greeting, if there is one"`
}

// VoiceMessage is a message in a mailbox.
type VoiceMessage struct {
	ID            string    `json:"id"`
	From          string    `json:"from,omitempty" doc:"The caller's number, or a colleague's user name. Absent if it was withheld"`
	FromName      string    `json:"fromName,omitempty"`
	FromExtension string    `json:"fromExtension,omitempty" doc:"Of a colleague"`
	CallID        string    `json:"callId"`
	ReceivedAt    time.Time `json:"receivedAt"`
	LengthSeconds float64   `json:"lengthSeconds"`
	Heard         bool      `json:"heard"`
	Text          string    `json:"text,omitempty" doc:"The recognized speech, for those who may download the audio"`
}

// VoiceMessageEdit changes a message.
type VoiceMessageEdit struct {
	Heard bool `json:"heard" doc:"false makes it new again, and lights the message lamp"`
}

// MailboxListeners are the colleagues with whom a mailbox is shared.
type MailboxListeners struct {
	Listeners []string `json:"listeners" maxItems:"100" nullable:"false" doc:"User names; in a request also extensions"`
}

// MailboxPIN sets the PIN of a mailbox.
type MailboxPIN struct {
	PIN string `json:"pin" doc:"4 to 10 digits. Only a hash is stored"`
}
