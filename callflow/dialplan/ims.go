package dialplan

import "strings"

// throughIMS makes a call to another subscriber an outside call. The S-CSCF routes it, and brings it back as that subscriber's
// terminating call, which is when the callee's services and charges apply.
func (p plan) throughIMS(t Target) Target {
	var number string
	switch {
	case t.Kind == OwnNumber && (p.userOf(t.Handler) != "" || p.IMS.Terminating && t.Name == p.IMS.Number):
		number = t.Name
	case t.Kind == SIPUser && !p.IMS.Delivers(t.Name) && t.User.Number != "":
		// Colleagues may share a caller ID, so it is the user's own number only if it leads to the user.
		if own, err := p.facts.AccessNumber(p.facts.Country().Read("+" + t.User.Number)); err == nil && p.userOf(HandlerOf(own)) == t.Name {
			number = own.Number
		}
	}
	if number == "" {
		return t
	}
	return Target{Kind: Carrier, Name: number, Shortcut: t.Shortcut}
}

// userOf returns the name of the SIP user that an access number is forwarded to, or "".
func (p plan) userOf(n Handler) string {
	if !strings.HasPrefix(strings.ToLower(n.Forwarding.Contact), "sip:") {
		return ""
	}
	a, err := p.facts.Parse(n.Forwarding.Contact)
	if err != nil || !p.isOurs(a) {
		return ""
	}
	user, _ := p.named(n.CustomerID, a.name()) // it may be a group
	return user.Username
}
