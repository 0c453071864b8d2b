package emergency

import (
	"encoding/xml"
	"io"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/store"
)

// maxLocation bounds the bytes of a phone's own document, which is part of the RPCs about its call.
const maxLocation = 16 << 10

// presence is a PIDF-LO document (RFC 4119). The schemas fix the order of all elements.
type presence struct {
	XMLName xml.Name `xml:"urn:ietf:params:xml:ns:pidf presence"`
	Entity  string   `xml:"entity,attr"`
	Tuple   struct {
		ID        string  `xml:"id,attr"`
		Geopriv   geopriv `xml:"status>geopriv"`
		Timestamp string  `xml:"timestamp"`
	} `xml:"tuple"`
}

type geopriv struct {
	XMLName xml.Name     `xml:"urn:ietf:params:xml:ns:pidf:geopriv10 geopriv"`
	Address civicAddress `xml:"location-info>civicAddress"`
	Rules   struct {
		// The carrier must pass it on to the emergency service.
		Retransmission bool `xml:"urn:ietf:params:xml:ns:pidf:geopriv10:basicPolicy retransmission-allowed"`
	} `xml:"usage-rules"`
	Method string `xml:"method"`
}

// civicAddress has its elements' names from RFC 5139.
type civicAddress struct {
	XMLName                        xml.Name `xml:"urn:ietf:params:xml:ns:pidf:geopriv10:civicAddr civicAddress"`
	Country                        string   `xml:"country"`
	A1, A3, RD, HNO, FLR, PC, ROOM string   `xml:",omitempty"`
}

func pidfLO(user store.SIPUser, a store.CivicAddress, now time.Time) string {
	p := presence{Entity: "pres:" + url.QueryEscape(user.Username) + "@" + url.QueryEscape(user.Realm)}
	p.Tuple.ID, p.Tuple.Timestamp = "phone", now.UTC().Format(time.RFC3339)
	p.Tuple.Geopriv = geopriv{Method: "Manual", Address: civicAddress{
		Country: string(a.Country), A1: a.State, A3: a.City, RD: a.Street, HNO: a.HouseNumber, FLR: a.Floor, PC: a.Postcode, ROOM: a.Room,
	}}
	p.Tuple.Geopriv.Rules.Retransmission = true
	text, _ := xml.Marshal(p) // cannot fail for these types
	return xml.Header + string(text)
}

// isLocation reports whether a phone's document is well-formed, has a location, and declares no entities for the carrier to expand.
func isLocation(document string) (found bool) {
	if len(document) > maxLocation {
		return false
	}
	for d, parent := xml.NewDecoder(strings.NewReader(document)), ""; ; {
		token, err := d.Token()
		switch t := token.(type) {
		case nil:
			return found && err == io.EOF
		case xml.Directive:
			return false
		case xml.StartElement:
			found, parent = found || parent == "location-info", t.Name.Local
		case xml.EndElement:
			parent = ""
		}
	}
}

// isLocationURI matches the references of RFC 6442 section 4.1.
var isLocationURI = regexp.MustCompile(`^(?i:https?|sips?|pres):[!#-;=?-~]{1,1000}$`).MatchString
