package identity

import (
	"cmp"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// Audience is a kind of callee.
type Audience uint8

const (
	// Phone is a registered phone of the customer.
	Phone Audience = iota
	// Host is a SIP host that the customer trusts, such as its PBX.
	Host
	// Carrier is the telephone network.
	Carrier
)

// Payer has the numbers of the customer that pays for a call, as digits. Both may be empty.
type Payer struct {
	Customer store.CustomerID
	// Chosen is the caller ID that the originator asks for. Outside the customer it replaces the caller's identity.
	Chosen string
	// Default is presented when the caller's number cannot be.
	Default string
}

// Presentation is what a callee is shown. For a carrier, all numbers are international digits without a plus sign. Its field names are
// the format between nodes.
type Presentation struct {
	// Name and Number are for From. Without a number the call is anonymous.
	Name   string `json:"Name,omitempty"`
	Number string `json:"Number,omitempty"`
	// Asserted is for P-Asserted-Identity (RFC 3325). It may be set for a private call, but only for a carrier.
	Asserted string `json:"Asserted,omitempty"`
	// Private is set if the caller asks for privacy.
	Private bool `json:"Private,omitempty"`
	// Verstat is the STIR/SHAKEN verdict about Asserted.
	Verstat    string            `json:"Verstat,omitempty"`
	Diversions []store.Diversion `json:"Diversions,omitempty"`
	Headers    []store.Header    `json:"Headers,omitempty"`
	// Forwarded is set if a carrier is shown the number of an outside caller. Own is then the payer's number, if it has one.
	Forwarded bool   `json:"Forwarded,omitempty"`
	Own       string `json:"Own,omitempty"`
	// Emergency gives the call its priority, at whichever node makes it.
	Emergency *store.Emergency `json:"Emergency,omitempty"`
	// IMS is set if the call returns to an S-CSCF. The session's From and headers then identify the caller.
	IMS *store.IMSSession `json:"IMS,omitempty"`
}

// Present returns what a callee is shown of a caller.
func Present(caller store.CallerIdentity, to Audience, payer Payer) Presentation {
	if to == Carrier {
		return toCarrier(caller, payer)
	}
	p := Presentation{Private: caller.Withheld, Diversions: caller.Diversions}
	if caller.Withheld { // any other header may name the caller
		if i := slices.IndexFunc(caller.Headers, func(h store.Header) bool { return h.Name == Replaces }); i >= 0 {
			p.Headers = []store.Header{caller.Headers[i]}
		}
		return p
	}
	p.Name, p.Number = caller.Name, cmp.Or(caller.Number, payer.Chosen, payer.Default)
	switch {
	case caller.User != "" && caller.Customer == payer.Customer:
		p.Number = store.LocalName(caller.User)
	case caller.Asserted && caller.Verstat != "":
		p.Asserted, p.Verstat = p.Number, caller.Verstat
	}
	// A phone cannot verify a signature, and its INVITE must fit a datagram.
	p.Headers = slices.DeleteFunc(slices.Clone(caller.Headers), func(h store.Header) bool { return to == Phone && isForVerifier(h) })
	return p
}

func toCarrier(caller store.CallerIdentity, payer Payer) Presentation {
	if payer.Chosen != "" {
		return Presentation{Number: payer.Chosen, Asserted: payer.Chosen}
	}
	p := Presentation{Asserted: payer.Default, Private: caller.Withheld}
	substitute := payer.Default // a carrier knows no user names
	if caller.Withheld && caller.User != "" {
		substitute = "" // it may be the number that the user hides, and callees are shown diversions
	}
	for _, d := range caller.Diversions {
		if d.Number != "" {
			d.Number = cmp.Or(digitsOf(d.Number), substitute)
		}
		p.Diversions = append(p.Diversions, d)
	}
	// Carriers accept a number that is not ours only with a Diversion that names one that is.
	forwarded := caller.Asserted && len(p.Diversions) > 0 && p.Diversions[0].Number != "" && digitsOf(caller.Number) != ""
	if forwarded {
		p.Asserted, p.Verstat = digitsOf(caller.Number), caller.Verstat
		p.Forwarded, p.Own = true, payer.Default
	}
	if caller.Withheld {
		return p
	}
	p.Number = p.Asserted
	if p.Number != "" && (forwarded || caller.User != "" && caller.Customer == payer.Customer) {
		p.Name = caller.Name
	}
	if forwarded { // other headers could switch on a carrier's features at our cost
		p.Headers = slices.DeleteFunc(slices.Clone(caller.Headers), func(h store.Header) bool { return !isForVerifier(h) })
	}
	return p
}

// Under returns the presentation for a carrier with a rule for forwarded calls. Each carrier of a route may have another.
func (p Presentation) Under(rule store.ForwardedCallerID) Presentation {
	if !p.Forwarded || cmp.Or(rule, store.ForwardedOriginal) == store.ForwardedOriginal {
		return p
	}
	p.Asserted, p.Verstat, p.Headers = p.Own, "", nil // the verdict and the signature are about the caller's number
	if !p.Private && (rule == store.ForwardedOwn || p.Own == "") {
		p.Name, p.Number = "", p.Own
	}
	return p
}

// Inside returns the identity with which a call arrives at one of our own numbers, whose owner may be empty. That is what the number
// would get from a carrier. But a customer's own numbers see its users, and a caller ID that nobody vouches for stays unasserted.
func Inside(caller store.CallerIdentity, owner store.CustomerID, payer Payer) store.CallerIdentity {
	if owner == payer.Customer && payer.Chosen == "" && caller.Number+caller.User != "" {
		return caller
	}
	p := toCarrier(caller, payer)
	id := store.CallerIdentity{Name: p.Name, Withheld: p.Private, Verstat: p.Verstat, Headers: p.Headers}
	if p.Asserted != "" {
		id.Number, id.Asserted = "+"+p.Asserted, true
	}
	for _, d := range p.Diversions {
		if d.Number != "" {
			d.Number = "+" + d.Number
		}
		id.Diversions = append(id.Diversions, d)
	}
	return id
}

// shortestNumber is the fewest digits that count as a telephone number, and not as an extension.
const shortestNumber = 7

// digitsOf returns a telephone number without its plus sign, or "" for a name or an extension.
func digitsOf(number string) string {
	digits := strings.TrimPrefix(number, "+")
	if len(digits) < shortestNumber || strings.Trim(digits, "0123456789") != "" {
		return ""
	}
	return digits
}
