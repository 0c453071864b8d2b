package presence

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"
)

const (
	pidfType = "application/pidf+xml"
	// maxDocument bounds a published document in bytes, and with that the depth of its elements.
	maxDocument = 16 << 10
	// maxNote is in characters. Longer notes are cut, so that a NOTIFY usually fits into a datagram.
	maxNote = 140
)

// The activities of RPID (RFC 4480 section 3.2) that make a user busy or away. The others do not affect the status.
var (
	busyActivities = []string{"busy", "appointment", "meeting", "performance", "presentation", "steering", "worship"}
	awayActivities = []string{
		"away", "breakfast", "dinner", "holiday", "in-transit", "lunch", "meal", "permanent-absence", "shopping", "sleeping", "travel",
		"vacation",
	}
)

// pidf is the part of a document (RFC 3863, RFC 4479) that we read. It has no namespaces, because phones use those of several drafts.
type pidf struct {
	XMLName xml.Name    `xml:"presence"`
	Tuples  []component `xml:"tuple"`
	Persons []component `xml:"person"`
	Notes   []string    `xml:"note"`
}

type component struct {
	Basic      string       `xml:"status>basic"`
	Activities []activities `xml:"activities"`
	InStatus   []activities `xml:"status>activities"` // as in the drafts of RPID
	Notes      []string     `xml:"note"`
}

type activities struct {
	Notes []string                     `xml:"note"`
	Kinds []struct{ XMLName xml.Name } `xml:",any"`
}

// readPIDF summarizes a published document. encoding/xml expands no entities other than the predefined ones.
func readPIDF(data []byte) (Presence, error) {
	var doc pidf
	decoder := xml.NewDecoder(bytes.NewReader(data))
	decoder.CharsetReader = readLatin1
	if err := decoder.Decode(&doc); err != nil {
		return Presence{}, fmt.Errorf("read the PIDF document: %w", err)
	}
	var basics, kinds, notes []string
	for _, c := range slices.Concat(doc.Persons, doc.Tuples) {
		basics, notes = append(basics, strings.TrimSpace(c.Basic)), append(notes, c.Notes...)
		for _, a := range slices.Concat(c.Activities, c.InStatus) {
			notes = append(notes, a.Notes...)
			for _, kind := range a.Kinds {
				kinds = append(kinds, kind.XMLName.Local)
			}
		}
	}
	p := Presence{Status: statusOf(basics, kinds)}
	for _, note := range append(notes, doc.Notes...) {
		p.Note = cmp.Or(p.Note, cleanNote(note))
	}
	return p, nil
}

// statusOf prefers an activity to the basic status, which some phones close when they are busy.
func statusOf(basics, kinds []string) Status {
	hasAny := func(of []string) bool {
		return slices.ContainsFunc(kinds, func(kind string) bool { return slices.Contains(of, kind) })
	}
	switch {
	case slices.Contains(kinds, "on-the-phone"):
		return OnThePhone
	case hasAny(busyActivities):
		return Busy
	case hasAny(awayActivities):
		return Away
	case slices.Contains(basics, "closed") && !slices.Contains(basics, "open"):
		return Offline
	}
	return Available
}

// readLatin1 decodes the only encoding besides UTF-8 that phones declare.
func readLatin1(charset string, input io.Reader) (io.Reader, error) {
	if !strings.EqualFold(charset, "ISO-8859-1") && !strings.EqualFold(charset, "US-ASCII") {
		return nil, errors.New("use UTF-8")
	}
	data, err := io.ReadAll(input)
	var text strings.Builder
	for _, b := range data {
		text.WriteRune(rune(b))
	}
	return strings.NewReader(text.String()), err
}

// cleanNote makes one short line of a text.
func cleanNote(text string) string {
	words := strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) })
	line := []rune(strings.Join(words, " "))
	return string(line[:min(len(line), maxNote)])
}

// shown has the RPID activity of a status, and the note for phones that display only text.
var shown = map[Status]struct{ activity, note string }{
	Away:         {"away", "Away"},
	Busy:         {"busy", "Busy"},
	OnThePhone:   {"on-the-phone", "On the phone"},
	DoNotDisturb: {"busy", "Do not disturb"},
}

// writePIDF returns the document of a NOTIFY. It is not marshalled, because baresip and some desk phones search the text for an
// empty-element tag with the prefix rpid.
func writePIDF(entity string, p Presence) []byte {
	basic, show := "open", shown[p.Status]
	if p.Status == Offline {
		basic = "closed"
	}
	var activity, tupleNote, personNote string
	if show.activity != "" {
		activity = "<rpid:activities><rpid:" + show.activity + "/></rpid:activities>"
	}
	if note := escape(cmp.Or(p.Note, show.note)); note != "" {
		tupleNote, personNote = "<note>"+note+"</note>", "<dm:note>"+note+"</dm:note>"
	}
	return fmt.Appendf(nil, `<?xml version="1.0" encoding="UTF-8"?>
<presence xmlns="urn:ietf:params:xml:ns:pidf" xmlns:dm="urn:ietf:params:xml:ns:pidf:data-model" `+
		`xmlns:rpid="urn:ietf:params:xml:ns:pidf:rpid" entity="%s">
<tuple id="phone"><status><basic>%s</basic></status>%s</tuple>
<dm:person id="user">%s%s</dm:person>
</presence>
`, escape(entity), basic, tupleNote, activity, personNote)
}

func escape(text string) string {
	var b strings.Builder
	_ = xml.EscapeText(&b, []byte(text)) // a Builder does not fail
	return b.String()
}
