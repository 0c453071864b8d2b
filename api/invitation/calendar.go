package invitation

import (
	"fmt"
	"time"

	ics "github.com/arran4/golang-ical"
)

// Calendar is an event for a calendar; empty if the room has no schedule.
func (i Invitation) Calendar(now time.Time) (string, error) {
	if i.Schedule.IsZero() {
		return "", nil
	}
	values, err := i.Schedule.Event()
	if err != nil {
		return "", fmt.Errorf("write the event of room %q: %w", i.Room, err)
	}
	calendar := ics.NewCalendar()
	calendar.SetProductId("-//Conclave//Conclave//EN")
	in := ics.WithTZID(i.Schedule.Zone)
	if err := i.addZone(calendar); err != nil {
		return "", fmt.Errorf("write the time zone of room %q: %w", i.Room, err)
	}
	event := calendar.AddEvent(i.ID)
	event.SetDtStampTime(now)
	event.SetSequence(i.Version)
	event.SetProperty(ics.ComponentPropertyDtStart, values.Start, in)
	event.SetProperty(ics.ComponentPropertyDtEnd, values.End, in)
	if values.Rule != "" {
		event.AddRrule(values.Rule)
	}
	for _, except := range values.Except {
		event.AddExdate(except, in)
	}
	event.SetSummary(i.Room)
	description := i.calls()
	switch {
	case i.Link != "":
		description = i.browser() + "\n" + description
		event.SetLocation(i.Link)
		event.SetURL(i.Link)
	case len(i.Numbers) > 0:
		event.SetLocation(i.Numbers[0].Written)
	}
	event.SetDescription(description)
	return calendar.Serialize(ics.WithNewLineWindows), nil
}

// addZone adds the time zone of the conferences (RFC 5545, section 3.6.5).
func (i Invitation) addZone(calendar *ics.Calendar) error {
	changes, err := i.Schedule.Changes()
	if err != nil {
		return err
	}
	zone := calendar.AddTimezone(i.Schedule.Zone)
	for _, c := range changes {
		var about ics.ComponentBase
		about.SetProperty(ics.ComponentPropertyDtStart, c.At)
		about.SetProperty(ics.ComponentProperty(ics.PropertyTzoffsetfrom), offset(c.From))
		about.SetProperty(ics.ComponentProperty(ics.PropertyTzoffsetto), offset(c.To))
		about.SetProperty(ics.ComponentProperty(ics.PropertyTzname), c.Name)
		if c.Rule != "" {
			about.SetProperty(ics.ComponentPropertyRrule, c.Rule)
		}
		if c.Summer {
			zone.Components = append(zone.Components, &ics.Daylight{ComponentBase: about})
		} else {
			zone.Components = append(zone.Components, &ics.Standard{ComponentBase: about})
		}
	}
	return nil
}

// offset formats a UTC offset, such as +0530.
func offset(seconds int) string {
	sign := '+'
	if seconds < 0 {
		sign, seconds = '-', -seconds
	}
	return fmt.Sprintf("%c%02d%02d", sign, seconds/3600, seconds/60%60)
}
