package history

import (
	"strconv"
	"time"
)

// Place is a caller's breakout room or language channel. The zero value is the floor of the main room.
type Place struct {
	Room       int    `json:"room,omitempty"`
	Language   string `json:"language,omitempty"`
	Interprets bool   `json:"interprets,omitempty"`
}

// String returns the place as a scenario has it.
func (p Place) String() string {
	switch {
	case p.Room != 0:
		return "room " + strconv.Itoa(p.Room)
	case p.Interprets:
		return "interprets " + p.Language
	case p.Language != "":
		return "hears " + p.Language
	}
	return "main"
}

// Hears reports whether a caller in this place hears one in another.
func (p Place) Hears(other Place) bool {
	return p.Room == other.Room && (!other.Interprets || !p.Interprets && p.Language == other.Language)
}

// Placed is the place in which a caller has stayed until it hung up. Its room's callers took theirs between From and To.
type Placed struct {
	Place
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
}
