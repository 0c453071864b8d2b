package v1

// Invitation invites people to a room's conferences.
type Invitation struct {
	Subject  string          `json:"subject" doc:"The room's name"`
	Text     string          `json:"text" doc:"The browser link, the times, the numbers to call, and the access code"`
	Link     string          `json:"link,omitempty" doc:"Valid until the access code changes. Needs portal-url or origin"`
	Calendar string          `json:"calendar,omitempty" doc:"A calendar event (iCalendar, RFC 5545). Absent if the room has no schedule"`
	Numbers  []InvitedNumber `json:"numbers"`
	Code     string          `json:"code"`
}

// InvitedNumber is a dial-in number in an invitation.
type InvitedNumber struct {
	Number  string `json:"number" example:"+1 866-555-2637"`
	Country string `json:"country,omitempty" example:"United States"`
	NoCode  bool   `json:"noCode,omitempty" doc:"The number reaches the room without an access code"`
}

// SendInvitation sends an invitation by mail.
type SendInvitation struct {
	To    []string `json:"to" minItems:"1" maxItems:"100" nullable:"false" doc:"E-mail addresses, which may have a name: Ann Lee <ann@example.com>"`
	Words string   `json:"words,omitempty" maxLength:"5000" doc:"A personal message above the invitation"`
}

// SentInvitation lists the recipients of a queued invitation.
type SentInvitation struct {
	To []string `json:"to" nullable:"false"`
}
