package signaling

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Push says how to wake a mobile app (RFC 8599). Its JSON is the format between nodes.
type Push struct {
	Provider string `json:"Provider"`
	Param    string `json:"Param,omitempty"`
	Token    string `json:"Token"` // pn-prid, which only the app and its gateway may see
}

const (
	// shortestPushRegistration leaves time for a push that asks for a refresh.
	shortestPushRegistration = 10 * time.Minute
	// LongestPushRegistration is long because some apps cannot be woken for a refresh.
	LongestPushRegistration = 7 * 24 * time.Hour
	// ownRefresh is how long before the expiry an app refreshes if it can wake by itself. RFC 8599 wants more than 120 s.
	ownRefresh = 4 * time.Minute
)

// pushParams matches those of RFC 8599, and apps' own, such as pn-tok.
var pushParams = regexp.MustCompile(`(?i);pn-([a-z-]+)(?:=([^;?>\s]*))?`)

// WithoutPush removes the push parameters from a URI, or from a text with URIs.
func WithoutPush(text string) string {
	if !mayHavePush(text) {
		return text
	}
	return pushParams.ReplaceAllString(text, "")
}

// mayHavePush spares most phones the regular expression.
func mayHavePush(text string) bool {
	return strings.Contains(text, "n-") || strings.Contains(text, "N-")
}

// pushOf reports whether a URI has pn-provider. Without a token, it only queries the providers.
func pushOf(uri string) (p Push, found bool) {
	if !mayHavePush(uri) {
		return p, false
	}
	for _, param := range pushParams.FindAllStringSubmatch(uri, -1) {
		value, _ := url.PathUnescape(param[2]) // a malformed one counts as absent
		switch strings.ToLower(param[1]) {
		case "provider":
			p.Provider, found = strings.ToLower(value), true
		case "param":
			p.Param = value
		case "prid":
			p.Token = value
		}
	}
	return p, found
}

// AcceptPush sets Push in the contacts that can be woken, and has the 200 say so. providers returns the supported ones that match its
// argument. Other contacts keep their parameters, which a proxy on their path may need.
func (r *Register) AcceptPush(providers func(Push) []string) *Rejection {
	for i := range r.Contacts {
		c := &r.Contacts[i]
		push, found := pushOf(c.URI)
		if !found || r.NoPush || r.proxyPushes() {
			continue
		}
		supported := providers(push)
		for _, provider := range supported {
			r.offerPush(provider, c.asked.wakesItself)
		}
		switch {
		case push.Token == "" || !slices.Contains(supported, push.Provider):
		case c.Lasts > 0 && c.asked.lasts < shortestPushRegistration:
			return &Rejection{Status: 423, Headers: []Header{{"Min-Expires", inSeconds(shortestPushRegistration)}}}
		default:
			c.URI, c.Push, c.Lasts = WithoutPush(c.URI), new(push), min(c.asked.lasts, LongestPushRegistration)
		}
	}
	return nil
}

func (r *Register) proxyPushes() bool {
	return slices.ContainsFunc(r.tx.all("feature-caps"), func(v string) bool { return strings.Contains(strings.ToLower(v), "+sip.pns") })
}

func (r *Register) offerPush(provider string, wakesItself bool) {
	h := Header{"Feature-Caps", "*;+sip.pns=" + quote(provider)}
	if wakesItself {
		h.Value += ";+sip.pnsreg=" + quote(inSeconds(ownRefresh))
	}
	if !slices.Contains(r.capabilities, h) {
		r.capabilities = append(r.capabilities, h)
	}
}

// shownURI returns a contact for the 200. A phone finds its own as it has sent it, and sees no other's token.
// It returns "" for another phone's malformed contact, because a phone may refuse a whole response that it cannot parse.
func (r *Register) shownURI(c Registered) string {
	for _, own := range r.Contacts {
		if own.URI == c.URI && own.Instance == c.Instance {
			return own.asked.uri
		}
	}
	if a, err := parseAddress("<" + c.URI + ">"); err != nil || !a.hasValidHost() {
		return ""
	}
	return WithoutPush(c.URI)
}
