package traces

import (
	"regexp"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/sip/ladder"
	"github.com/conclave-voice/conclave/store"
)

// The details of these trace steps are for operators alone.
var (
	// originSteps are the trace steps that reveal the caller's identity or address.
	originSteps = []string{"invite", "rule", "caller", "digest", "pbx", "ims", "comeback", "replaces", "bye"}
	// routeSteps name the operator's carriers and their addresses.
	routeSteps = []string{"reroute", "ims", "invite", "rule", "replaces", "bye"}
)

// hidesOrigin reports whether a reader may not learn where a call's remote party is.
func hidesOrigin(reader store.Scope, c store.Call) bool {
	return reader.CustomerID != "" && c.Guest || reader.ShownNumber("", c.Concealed) != ""
}

// hidesRoute reports whether a reader may not learn the carrier by which a call has come or gone.
func hidesRoute(reader store.Scope, c store.Call) bool {
	return reader.CustomerID != "" && (c.FromCarrier || isToNumber(c)) && !fault.Planted(fault.CarrierTraced)
}

// isToNumber includes short numbers, such as 112, which only the record's user tells from extensions.
func isToNumber(c store.Call) bool {
	return c.Direction == call.Outbound && strings.Trim(c.To, "0123456789") == "" && (len(c.To) > store.MaxExtension || c.User == store.NoUser)
}

// hidesPeer reports whether a reader may not learn the addresses and the words of a leg's SIP peer.
func hidesPeer(reader store.Scope, c store.Call) bool {
	return hidesOrigin(reader, c) || hidesRoute(reader, c)
}

// unlessRevealing returns "" for a Call-ID that names its sender's host (RFC 3261 section 8.1.1.4).
func unlessRevealing(sipCallID string) string {
	if strings.Contains(sipCallID, "@") || ipAddress.MatchString(sipCallID) {
		return ""
	}
	return sipCallID
}

// IsForPeople reports whether a step is shown as such. The others hold the ladder, the audio's figures, search keys and the call log's facts.
func IsForPeople(s store.CallStep) bool {
	return s.Step != ladder.Step && s.Step != mediastats.Step && s.Step != store.KeyStep && s.Step != store.CourseStep
}

// ShownCall returns a call's record as a reader may see it.
func ShownCall(reader store.Scope, c store.Call) store.Call {
	if hidesOrigin(reader, c) { // a Call-ID often has the sender's address or number
		c.Source, c.SIPCallID = "", ""
	} else if hidesRoute(reader, c) {
		c.Source, c.SIPCallID = "", unlessRevealing(c.SIPCallID)
	}
	if c.Direction == call.Outbound {
		c.To = reader.ShownNumber(c.To, c.Concealed)
	} else {
		c.From = reader.ShownNumber(c.From, c.Concealed)
	}
	return c
}

// ShownDetail does the same for a step of the call's trace. Of a carrier's answer it keeps the status.
func ShownDetail(reader store.Scope, c store.Call, step store.CallStep) string {
	switch origin, route := hidesOrigin(reader, c), hidesRoute(reader, c); {
	case origin && slices.Contains(originSteps, step.Step), route && slices.Contains(routeSteps, step.Step):
		return ""
	case route && step.Step == "carrier":
		return strings.Trim(carrierStatus.FindString(step.Detail), ": ")
	case origin || route:
		return ipAddress.ReplaceAllString(step.Detail, "a hidden address")
	}
	return step.Detail
}

// ipAddress matches one with its port, such as that of a party's RTP.
var ipAddress = regexp.MustCompile(`((\d{1,3}\.){3}\d{1,3}|\[[[:xdigit:]:.]+\])(:\d+)?`)

// carrierStatus finds the SIP status in "NAME: 486 Busy Here". A failure's reason may have the address.
var carrierStatus = regexp.MustCompile(`: [1-6]\d\d `)
