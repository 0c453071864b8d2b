package invitation

import (
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/schedule"
)

// Invitation invites people to a room's conferences.
type Invitation struct {
	Room     string
	ID       string // stable id of the calendar event
	Version  int    // of the room; calendars keep the highest
	Schedule schedule.Schedule
	Link     string // for joining in a browser; empty if there is none
	Numbers  []Number
	Code     string
	Host     bool // the code makes its callers moderators
}

// Number is a dial-in number.
type Number struct {
	Dial    string // for dialling
	Written string // for display
	Country string // empty: none, or several
	NoCode  bool   // enters the room without a code
}

// shown is the number of upcoming conferences in the text.
const shown = 5

// Text returns the invitation as plain text.
func (i Invitation) Text(now time.Time) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n", i.Room)
	if i.Link != "" {
		b.WriteString("\n" + i.browser())
	}
	if next := i.Schedule.After(now, shown+1); len(next) > 0 {
		zone, err := schedule.ZoneNamed(i.Schedule.Zone)
		if err != nil { // else there is no next one
			zone = time.UTC
		}
		fmt.Fprintf(&b, "\nWhen (%s):\n", zone)
		for _, o := range next[:min(shown, len(next))] {
			fmt.Fprintf(&b, "  %s to %s\n", o.Start.In(zone).Format("Monday, 2 January 2006, 15:04"), o.End.In(zone).Format("15:04"))
		}
		if len(next) > shown {
			b.WriteString("  and so on\n")
		}
	}
	if calls := i.calls(); calls != "" {
		b.WriteString("\n" + calls)
	}
	return b.String()
}

// browser gives the link a line of its own, so that mail programs find where it ends.
func (i Invitation) browser() string {
	text := "Join in your browser"
	if i.Host {
		text += ", as a moderator"
	}
	return text + ":\n" + i.Link + "\n"
}

// calls lists the dial-in numbers and the code.
func (i Invitation) calls() string {
	if len(i.Numbers) == 0 {
		return ""
	}
	var b strings.Builder
	code := ""
	b.WriteString("Join by phone:\n")
	for _, n := range i.Numbers {
		fmt.Fprintf(&b, "  %s", n.Written)
		if n.Country != "" {
			fmt.Fprintf(&b, " (%s)", n.Country)
		}
		switch {
		case n.NoCode:
			b.WriteString(", no code needed")
		case i.Host:
			code = "\nModerator access code: " + i.Code + "#\n"
		default:
			code = "\nAccess code: " + i.Code + "#\n"
		}
		b.WriteString("\n")
	}
	fmt.Fprintf(&b, "%s\nWith a mobile phone: %s\n", code, i.dialString(i.Numbers[0]))
	return b.String()
}

// dialString returns the number, two pauses and the code.
func (i Invitation) dialString(n Number) string {
	if n.NoCode {
		return "tel:" + n.Dial
	}
	return "tel:" + n.Dial + ",," + url.PathEscape(i.Code+"#")
}
