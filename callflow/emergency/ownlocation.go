package emergency

import (
	"encoding/xml"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// maxLocation bounds the bytes of a phone's own document, which is part of the RPCs about its call.
const maxLocation = 16 << 10

// isPrecise reports whether a phone's PIDF-LO document has a street or coordinates. It must also be well-formed, and declare no entities
// for the carrier to expand. Phones that know no address send an empty one, or only a country.
func isPrecise(document string) (found bool) {
	if len(document) > maxLocation {
		return false
	}
	d := xml.NewDecoder(strings.NewReader(document))
	var path []string // the names of the open elements
	for {
		token, err := d.Token()
		switch t := token.(type) {
		case nil:
			return found && err == io.EOF
		case xml.Directive:
			return false
		case xml.StartElement:
			path = append(path, t.Name.Local)
		case xml.EndElement:
			path = path[:len(path)-1]
		case xml.CharData:
			found = found || slices.Contains(path, "location-info") && locates(path[len(path)-1], string(t))
		}
	}
}

// locates reports whether an element with its text is a street or a position.
func locates(element, text string) bool {
	switch element {
	case "RD", "A6": // RFC 5139, and RFC 4119 before it
		return strings.TrimSpace(text) != ""
	case "pos", "posList": // a point, the centre of a shape, or a polygon (RFC 5491)
		return isPosition(strings.Fields(text))
	case "coordinates": // RFC 4119 writes degrees, minutes and seconds
		return strings.ContainsAny(text, "123456789")
	}
	return false
}

// isPosition reports whether numbers begin with a latitude and a longitude.
func isPosition(numbers []string) bool {
	if len(numbers) < 2 {
		return false
	}
	latitude, badLatitude := strconv.ParseFloat(numbers[0], 64)
	longitude, badLongitude := strconv.ParseFloat(numbers[1], 64)
	at := store.Coordinates{Latitude: latitude, Longitude: longitude}
	return badLatitude == nil && badLongitude == nil && at.IsValid() && !at.IsZero()
}

// isLocationURI matches the references of RFC 6442 section 4.1.
var isLocationURI = regexp.MustCompile(`^(?i:https?|sips?|pres):[!#-;=?-~]{1,1000}$`).MatchString
