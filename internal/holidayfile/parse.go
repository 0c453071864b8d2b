package holidayfile

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	ics "github.com/arran4/golang-ical"

	"github.com/conclave-voice/conclave/internal/refusal"
)

const (
	// MaxBytes is the size of the largest file.
	MaxBytes = 1 << 20
	// maxComponents also bounds the parser's recursion.
	maxComponents = 5000

	outlookAllDay = "X-MICROSOFT-CDO-ALLDAYEVENT"
)

var (
	unfold = strings.NewReplacer("\r\n ", "", "\r\n\t", "", "\n ", "", "\n\t", "", "\ufeff", "")

	usedProperties = strings.Fields("BEGIN END UID SUMMARY DESCRIPTION STATUS DTSTART DTEND DURATION RRULE RDATE EXDATE RECURRENCE-ID " +
		"TZID TZOFFSETTO " + outlookAllDay)

	fewParameters = regexp.MustCompile(`^(?:;[A-Za-z0-9-]+=(?:"[^"\\]*"|[^"\\;:,]*)){0,4}:`)
)

// parse gives the library only the lines that are used. It refuses a whole file for one malformed line, and its time for a line
// grows with the square of the number of parameters.
func parse(file []byte) (*ics.Calendar, error) {
	var used strings.Builder
	for line := range strings.Lines(unfold.Replace(string(file))) {
		line = strings.TrimSpace(line)
		end := max(strings.IndexAny(line, ";:"), 0)
		name, rest := strings.ToUpper(line[:end]), line[end:]
		if !slices.Contains(usedProperties, name) {
			continue
		}
		if !fewParameters.MatchString(rest) {
			rest = ":?" // no date or rule reads like that, so the event is reported
		}
		used.WriteString(name + rest + "\r\n")
	}
	if strings.Count(used.String(), "\nBEGIN") > maxComponents {
		err := fmt.Errorf("it has more than %d entries; export one that has only the holidays", maxComponents)
		return nil, refusal.Mark(err, "file", "calendar-size")
	}
	calendar, err := ics.ParseCalendar(strings.NewReader(used.String()))
	if err != nil || len(calendar.Events()) == 0 {
		err = errors.New("the file is not a calendar with events; export one as iCalendar (.ics), and unpack it if it is a ZIP file")
		return nil, refusal.Mark(err, "file", "calendar-file")
	}
	return calendar, nil
}
