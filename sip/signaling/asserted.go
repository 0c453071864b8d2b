package signaling

import (
	"slices"
	"strings"
)

// Asserted returns the caller's P-Asserted-Identity (RFC 3325 section 9.1): usually one identity, or a SIP URI and a tel URI. It is valid
// only from a trusted network. Unreadable values are skipped.
func (in *Invite) Asserted() []Party {
	var parties []Party
	for _, value := range in.tx.list("p-asserted-identity") {
		if a, err := parseAddress(value); err == nil {
			parties = append(parties, a.party())
		}
	}
	return parties
}

// CalledParty is the address that the caller dialled before a registrar replaced it with our Contact (P-Called-Party-ID, RFC 7315
// section 4.2). It is the zero value if the header is missing or unreadable.
func (in *Invite) CalledParty() Party {
	a, err := parseAddress(in.tx.get("p-called-party-id"))
	if err != nil {
		return Party{}
	}
	return a.party()
}

// Assert tells the caller whom it has reached, by a P-Asserted-Identity in the 200 (RFC 5876 section 4.2). Call it before the answer.
func (in *Invite) Assert(p Party) { in.asserted = assertion(p) }

// Assert tells the peer whom it talks to: in the 200 if the call is not answered yet, and otherwise by an UPDATE or a re-INVITE (RFC 5876
// section 3.3). It does not wait.
func (d *Dialog) Assert(p Party) {
	d.mu.Lock()
	d.uac.asserted = assertion(p)
	early := d.early
	d.mu.Unlock()
	if early != nil && !early.promised.Load() {
		return
	}
	d.endpoint.tasks.spawn(func() {
		if d.AwaitACK(d.endpoint.tasks.calls) == nil && !d.uac.refreshByUpdate() {
			d.uac.refreshByReinvite()
		}
	})
}

// assertion returns the headers that name a party. One without a user is anonymous.
func assertion(p Party) []Header {
	if p.User == "" {
		return []Header{{"P-Asserted-Identity", `"Anonymous" <sip:anonymous@anonymous.invalid>`}, {"Privacy", "id"}}
	}
	return []Header{{"P-Asserted-Identity", partyAddr(p)}}
}

// PartyPrivacy reports whether Remote-Party-ID hides the caller. That header is only a draft (draft-ietf-sip-privacy-04), but older
// gateways have no other.
func (in *Invite) PartyPrivacy() bool {
	return slices.ContainsFunc(in.tx.list("remote-party-id"), func(value string) bool {
		params := value[strings.LastIndexByte(value, '>')+1:] // so that a malformed address does not reveal the caller
		privacy := strings.ToLower(parameter(params, "privacy"))
		return privacy != "" && !strings.HasPrefix(privacy, "off") && !strings.EqualFold(parameter(params, "party"), "called")
	})
}

// PeerWithholds reports whether the callee has answered with Privacy: id (RFC 5876 section 4.2). A restored dialog does not know.
func (d *Dialog) PeerWithholds() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.uac.withheld
}

// withholdsIdentity reports whether Privacy has the value id (RFC 3325 section 9.3).
func (m *message) withholdsIdentity() bool {
	values := strings.FieldsFunc(strings.ToLower(m.get("privacy")), func(r rune) bool { return r == ';' || r == ',' || r == ' ' })
	return slices.Contains(values, "id")
}
