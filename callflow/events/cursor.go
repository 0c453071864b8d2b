package events

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// Cursor is a reader's position. Its text is comma-separated: the reader's start time, then SITE:ERA:NUMBER for each site in which it has
// a position.
type Cursor struct {
	since  time.Time
	places map[string]Place
}

// maxSites bounds a cursor.
const maxSites = 64

// ParseCursor parses a cursor. Empty text means from now on. The error is store.ErrInvalid.
func ParseCursor(text string, now time.Time) (Cursor, error) {
	c := Cursor{since: now.Truncate(time.Microsecond), places: map[string]Place{}}
	if text == "" {
		return c, nil
	}
	wrong := fmt.Errorf("%w cursor %.64q: pass the cursor of the last message unchanged, or none to start from now", store.ErrInvalid, text)
	parts := strings.Split(text, ",")
	micros, err := strconv.ParseInt(parts[0], 10, 64)
	if err != nil || len(parts) > maxSites {
		return c, wrong
	}
	c.since = time.UnixMicro(micros)
	for _, part := range parts[1:] {
		fields := strings.Split(part, ":")
		if len(fields) != 3 {
			return c, wrong
		}
		site, badSite := url.QueryUnescape(fields[0])
		_, badEra := strconv.ParseUint(fields[1], 36, 64)
		next, badNumber := strconv.ParseUint(fields[2], 10, 63)
		if badSite != nil || badEra != nil || badNumber != nil {
			return c, wrong
		}
		c.places[site] = Place{fields[1], next}
	}
	return c, nil
}

func (c Cursor) String() string { return c.without("") }

// without formats the cursor, omitting one site.
func (c Cursor) without(but string) string {
	text := strconv.FormatInt(c.since.UnixMicro(), 10)
	for _, site := range slices.Sorted(maps.Keys(c.places)) {
		if p := c.places[site]; site != but {
			text += lead(site, p.Era) + strconv.FormatUint(p.Next, 10)
		}
	}
	return text
}

// lead returns the prefix of a place's number in a cursor.
func lead(site, era string) string { return "," + url.QueryEscape(site) + ":" + era + ":" }
