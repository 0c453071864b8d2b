package signaling

// Asserted is who the call is from by the word of the network that it came through
// (RFC 3325 section 9.1): usually one identity, or one by a SIP URI and one by a tel URI. It
// counts only where that network is trusted. Values that cannot be read are left out.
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
func (in *Invite) Assert(name, uri string) {
	in.asserted = "<" + uri + ">"
	if name != "" {
		in.asserted = quote(name) + " " + in.asserted
	}
}
