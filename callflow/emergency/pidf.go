package emergency

import (
	"encoding/xml"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// presence is a PIDF-LO document (RFC 4119). The schemas fix the order of all elements.
type presence struct {
	XMLName xml.Name `xml:"urn:ietf:params:xml:ns:pidf presence"`
	Entity  string   `xml:"entity,attr"`
	// Each form of the location has its own tuple, and the first is preferred (RFC 5491 section 3).
	Tuples []tuple `xml:"tuple"`
}

type tuple struct {
	ID        string  `xml:"id,attr"`
	Geopriv   geopriv `xml:"status>geopriv"`
	Timestamp string  `xml:"timestamp"`
}

type geopriv struct {
	XMLName xml.Name `xml:"urn:ietf:params:xml:ns:pidf:geopriv10 geopriv"`
	Info    struct {
		Address *civicAddress
		Point   *point
	} `xml:"location-info"`
	Rules struct {
		// The carrier must pass it on to the emergency service.
		Retransmission bool `xml:"urn:ietf:params:xml:ns:pidf:geopriv10:basicPolicy retransmission-allowed"`
	} `xml:"usage-rules"`
	Method string `xml:"method,omitempty"`
}

// civicAddress has its elements' names from RFC 5139.
type civicAddress struct {
	XMLName                             xml.Name `xml:"urn:ietf:params:xml:ns:pidf:geopriv10:civicAddr civicAddress"`
	Country                             string   `xml:"country"`
	A1, A3, RD, HNO, HNS, FLR, PC, ROOM string   `xml:",omitempty"`
}

// point is that of RFC 5491 section 5.2.1. It has the prefix gml, as in the examples that carriers publish.
type point struct {
	XMLName   xml.Name `xml:"gml:Point"`
	Namespace string   `xml:"xmlns:gml,attr"`
	System    string   `xml:"srsName,attr"`
	Position  string   `xml:"gml:pos"`
}

func pidfLO(user store.SIPUser, l store.Location, now time.Time) string {
	newTuple := func(id string) tuple {
		t := tuple{ID: id, Timestamp: now.UTC().Format(time.RFC3339)}
		t.Geopriv.Rules.Retransmission = true
		return t
	}
	a, civic := l.Address, newTuple("phone")
	number, suffix := splitHouseNumber(a.HouseNumber)
	civic.Geopriv.Method, civic.Geopriv.Info.Address = "Manual", &civicAddress{
		Country: string(a.Country), A1: a.State, A3: a.City, RD: a.Street, HNO: number, HNS: suffix, FLR: a.Floor, PC: a.Postcode, ROOM: a.Room,
	}
	p := presence{Entity: "pres:" + url.QueryEscape(user.LocalName()) + "@" + url.QueryEscape(user.DigestRealm()), Tuples: []tuple{civic}}
	if !l.Coordinates.IsZero() {
		geodetic := newTuple("point") // without the optional method, because some carriers take no coordinates that are "Manual"
		geodetic.Geopriv.Info.Point = &point{
			Namespace: "http://www.opengis.net/gml", System: "urn:ogc:def:crs:EPSG::4326", Position: l.Coordinates.String(),
		}
		p.Tuples = append(p.Tuples, geodetic)
	}
	text, _ := xml.Marshal(p) // cannot fail for these types
	return xml.Header + string(text)
}

// numericPart matches the start of a house number. A range such as 12-14 is one number.
var numericPart = regexp.MustCompile(`^\d+(-\d+)?`)

// splitHouseNumber separates a suffix, as in 1901B or 12 1/2, because HNO is only numeric (RFC 4119 section 2.2.1). A house number that
// does not begin with a digit stays whole.
func splitHouseNumber(text string) (number, suffix string) {
	text = strings.TrimSpace(text)
	number = numericPart.FindString(text)
	if number == "" {
		return text, ""
	}
	return number, strings.TrimLeft(text[len(number):], " -,")
}
