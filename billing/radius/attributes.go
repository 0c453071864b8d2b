package radius

import (
	"encoding/binary"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/google/uuid"
	wire "layeh.com/radius"
	"layeh.com/radius/rfc2865"
)

// Cisco's attributes for voice. The value of each but the AV pair begins with its own name:
// "h323-conf-id=…".
const (
	cisco      = 9
	ciscoPair  = 1
	maxText    = 253                 // bytes of an attribute
	maxVendors = maxText - 4 - 1 - 1 // bytes of a vendor's: less vendor, type and length
)

// vendorAttribute is one of Cisco's.
type vendorAttribute struct {
	kind byte
	name string
}

var (
	confID          = vendorAttribute{24, "h323-conf-id"}
	setupTime       = vendorAttribute{25, "h323-setup-time"}
	callOrigin      = vendorAttribute{26, "h323-call-origin"}
	callType        = vendorAttribute{27, "h323-call-type"}
	connectTime     = vendorAttribute{28, "h323-connect-time"}
	disconnectTime  = vendorAttribute{29, "h323-disconnect-time"}
	disconnectCause = vendorAttribute{30, "h323-disconnect-cause"}
	voiceQuality    = vendorAttribute{31, "h323-voice-quality"}
	gatewayID       = vendorAttribute{33, "h323-gw-id"}
	incomingConfID  = vendorAttribute{35, "h323-incoming-conf-id"}
	creditAmount    = vendorAttribute{101, "h323-credit-amount"}
	creditTime      = vendorAttribute{102, "h323-credit-time"}
	returnCode      = vendorAttribute{103, "h323-return-code"}
	creditCurrency  = vendorAttribute{110, "h323-currency"}
)

// attributes builds a packet. Empty values are omitted and long ones truncated, so that a long room name cannot make a record unsendable.
type attributes struct{ *wire.Packet }

func (a attributes) text(kind wire.Type, value string) {
	if value != "" {
		a.Add(kind, wire.Attribute(cut(value, maxText)))
	}
}

func (a attributes) number(kind wire.Type, value uint32) { a.Add(kind, wire.NewInteger(value)) }

func (a attributes) vendor(v vendorAttribute, value string) {
	if value != "" {
		a.cisco(v.kind, v.name+"="+value)
	}
}

// pair adds a Cisco-AVPair of ours.
func (a attributes) pair(name, value string) {
	if value != "" {
		a.cisco(ciscoPair, "conclave-"+name+"="+value)
	}
}

func (a attributes) cisco(kind byte, value string) {
	value = cut(value, maxVendors)
	b := binary.BigEndian.AppendUint32(nil, cisco)
	a.Add(rfc2865.VendorSpecific_Type, append(append(b, kind, byte(2+len(value))), value...))
}

// cut truncates s to at most n bytes, at a rune boundary.
func cut(s string, n int) string {
	if len(s) <= n {
		return s
	}
	for n > 0 && !utf8.RuneStart(s[n]) {
		n--
	}
	return s[:n]
}

// vendorText finds one of Cisco's attributes, with or without its name in front of the
// value. One attribute may hold several of a vendor (RFC 2865 section 5.26).
func vendorText(p *wire.Packet, v vendorAttribute) (value string, found bool) {
	for _, a := range p.Attributes {
		if a.Type != rfc2865.VendorSpecific_Type || len(a.Attribute) < 4 || binary.BigEndian.Uint32(a.Attribute) != cisco {
			continue
		}
		for b := a.Attribute[4:]; len(b) >= 2 && int(b[1]) >= 2 && int(b[1]) <= len(b); b = b[b[1]:] {
			name, value, named := strings.Cut(string(b[2:b[1]]), "=")
			switch {
			case b[0] == v.kind && !named:
				return name, true
			case b[0] == v.kind || b[0] == ciscoPair && name == v.name:
				return value, true
			}
		}
	}
	return "", false
}

// clock is a time as Cisco's gateways write it: "15:04:05.000 UTC Thu Dec 17 2026".
func clock(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format("15:04:05.000 MST Mon Jan 2 2006")
}

// conference is an id as H.323 writes it: four groups of eight hexadecimal digits.
func conference(id string) string {
	u, err := uuid.Parse(id)
	if err != nil {
		return id
	}
	return fmt.Sprintf("%X %X %X %X", u[:4], u[4:8], u[8:12], u[12:])
}
