package presence

// Status summarizes whether a user can be called. Its values appear in the API and in events.
type Status string

const (
	Offline      Status = "offline"
	Available    Status = "available"
	Away         Status = "away"
	Busy         Status = "busy"
	OnThePhone   Status = "on-the-phone"
	DoNotDisturb Status = "do-not-disturb"
)

// Presence is a user's state as colleagues see it. Its JSON is the format between nodes.
type Presence struct {
	Status Status `json:"Status"`
	// Note is text that the user's phone has published.
	Note string `json:"Note,omitempty"`
}

// sources are the facts about a user.
type sources struct {
	registered, inCall, doNotDisturb bool
	published                        Presence // the zero value if there is no publication
}

// compose decides which fact counts. A publication counts only with a registration, because a phone that has crashed leaves it behind.
func (s sources) compose() Presence {
	p := Presence{Status: Available}
	switch {
	case !s.registered:
		p.Status = Offline
	case s.published.Status != "":
		p = s.published
	}
	switch {
	case s.registered && s.doNotDisturb:
		p.Status = DoNotDisturb
	case s.inCall:
		p.Status = OnThePhone
	}
	return p
}
