package call

import (
	"cmp"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// maxDisclosed bounds the bytes of an INVITE's headers that its call keeps, and likewise those of its body.
const maxDisclosed = 8 << 10

var (
	// undisclosed headers have credentials, or are between the operator and its carriers.
	undisclosed = regexp.MustCompile(`(?i)^([^a-z]|(proxy-)?authorization$|x-conclave|x-auth-|p-charg|security-)`)
	// vouching headers are lies unless a trusted network sends them.
	vouching = regexp.MustCompile(`(?i)^(p-asserted-|remote-party-id$)`)
	// mediaSecrets would let their reader decrypt or divert the audio.
	mediaSecrets = regexp.MustCompile(`(?im)^(a=(crypto|key-mgmt|ice-pwd)|k=).*\n?`)
)

// Disclose sets Party.Invite for an admitted call. Any header may name a caller who withholds its identity, so it then has none.
func (c *Call) Disclose(in *signaling.Invite) {
	invite := &callinfo.Invite{Transport: c.Row.Transport}
	c.Party.Invite = invite
	if in.Flow().Internal() { // its INVITE only stands for the call of one of our own nodes
		invite.To = c.Node.Country.Read("+" + c.Row.To).String()
		if !c.Row.Withheld {
			invite.Headers = c.Party.Headers
		}
		return
	}
	invite.URI, invite.To = asText(in.URI()), c.asWritten(in.RequestURI().User, c.Node.Called(in).String())
	if c.Party.Asserted || !c.Row.Withheld {
		invite.Source = in.Source()
	}
	if c.Row.Withheld {
		return
	}
	invite.From, invite.Headers = c.asWritten(in.From().User, c.Row.From), disclosedHeaders(in, c.Party.Trusted)
	if body := in.Offer(); len(body) <= maxDisclosed {
		invite.Body = asText(mediaSecrets.ReplaceAllString(string(body), ""))
	}
}

// asWritten returns the user part of a URI if it is a notation of the number, and otherwise the number.
func (c *Call) asWritten(user, number string) string {
	text, _ := url.PathUnescape(user)
	text, _, _ = strings.Cut(text, ";")
	if c.Node.Country.Read(user).String() != number {
		text = ""
	}
	return Readable(cmp.Or(text, number))
}

func disclosedHeaders(in *signaling.Invite, trusted bool) (headers []store.Header) {
	private := slices.ContainsFunc(in.Diversions(), func(d signaling.Diversion) bool { return d.Private })
	room := maxDisclosed
	for _, h := range in.Headers() {
		size := len(h.Name) + len(h.Value)
		switch {
		case size > room, undisclosed.MatchString(h.Name), !trusted && vouching.MatchString(h.Name):
			continue
		case private && (h.Name == "diversion" || h.Name == "history-info"):
			continue
		case h.Name == "contact":
			h.Value = signaling.WithoutPush(h.Value)
		case h.Name == "diversion":
			h.Name = "Diversion"
		case strings.HasPrefix(h.Name, "P-Asserted"):
			h.Name = strings.ToLower(h.Name)
		}
		headers, room = append(headers, store.Header{Name: strings.Clone(h.Name), Value: asText(h.Value)}), room-size
	}
	return headers
}

// asText returns a copy that Go and JavaScript encode as the same JSON. The jambonz SDK verifies the signature of the re-encoded body.
func asText(s string) string {
	return strings.Clone(strings.NewReplacer("\u2028", " ", "\u2029", " ").Replace(strings.ToValidUTF8(s, "\ufffd")))
}
