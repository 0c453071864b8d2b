package signaling

import (
	"bytes"
	"cmp"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/icholy/digest"
)

// Credentials answer the challenges of a called party or of a proxy.
type Credentials struct {
	Username string
	Password string
}

// String hides the password from logs.
func (c Credentials) String() string { return c.Username + ":***" }

// GoString hides it from %#v too.
func (c Credentials) GoString() string { return "Credentials{" + c.String() + "}" }

// algorithms that we answer, best first (RFC 8760 section 2.4).
var algorithms = []string{"SHA-512-256", "SHA-256", "MD5"}

// maxChallenges limits the challenges that are answered for one request, and the realms of one dialog.
const maxChallenges = 4

// challenger names the header fields of a user agent's or a proxy's authentication.
type challenger struct{ challenge, credentials, info string }

var (
	byUserAgent = &challenger{"www-authenticate", "Authorization", "authentication-info"}
	byProxy     = &challenger{"proxy-authenticate", "Proxy-Authorization", "proxy-authentication-info"}
)

// realm is a protection space (RFC 3261 section 22.1).
type realm struct {
	by   *challenger
	name string
}

// nonce is the latest challenge of a realm.
type nonce struct {
	realm     realm
	challenge *digest.Challenge
	count     int // of the requests that have used it
}

// digestClient authenticates the requests of a dialog, and of the other branches of its fork, which share its nonces. It is safe
// for concurrent use. A nil one has no credentials.
type digestClient struct {
	credentials Credentials

	mu     sync.Mutex
	nonces []nonce
	invite []Header // the credentials of the last INVITE
}

func newDigestClient(c *Credentials) *digestClient {
	if c == nil {
		return nil
	}
	return &digestClient{credentials: *c}
}

// sign returns the credentials for one request. Each call uses the next nonce count (RFC 7616 section 3.4).
func (dc *digestClient) sign(method, uri string, body []byte) (headers []Header) {
	if dc == nil {
		return nil
	}
	dc.mu.Lock()
	defer dc.mu.Unlock()
	if method == "ACK" { // RFC 3261 section 13.2.2.4
		return dc.invite
	}
	for i := range dc.nonces {
		n := &dc.nonces[i]
		n.count++
		signed, err := digest.Digest(n.challenge, digest.Options{
			Method: method, URI: uri, Count: n.count, Username: dc.credentials.Username, Password: dc.credentials.Password,
			GetBody: func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(body)), nil },
		})
		if err == nil { // only supported challenges are kept
			headers = append(headers, Header{n.realm.by.credentials, signed.String()})
		}
	}
	if method == "INVITE" {
		dc.invite = headers
	}
	return headers
}

// challenged lists the realms whose challenges have been answered for one request.
type challenged []realm

// retry takes the nonces of a final response, and reports whether the request is to be sent again. A realm that challenges the
// same request twice has refused the password, unless it says that the nonce was stale (RFC 7616 section 3.3).
func (dc *digestClient) retry(res *message, answered *challenged) (again bool) {
	if dc == nil {
		return false
	}
	dc.mu.Lock()
	defer dc.mu.Unlock()
	if res.status != 401 && res.status != 407 {
		dc.takeNextNonces(res)
		return false
	}
	for _, n := range challengesOf(res) {
		if len(*answered) < maxChallenges && (n.challenge.Stale || !slices.Contains(*answered, n.realm)) {
			*answered, again = append(*answered, n.realm), true
			dc.keep(n)
		}
	}
	return again
}

// keep replaces the nonce of a realm. If the nonce is the same, its count continues. The lock is held.
func (dc *digestClient) keep(n nonce) {
	if i := slices.IndexFunc(dc.nonces, func(old nonce) bool { return old.realm == n.realm }); i >= 0 {
		if old := dc.nonces[i]; old.challenge.Nonce == n.challenge.Nonce {
			n.count = old.count
		}
		dc.nonces[i] = n
		return
	}
	dc.nonces = append(dc.nonces[max(0, len(dc.nonces)+1-maxChallenges):], n)
}

// takeNextNonces switches to the nonces that a response names for the next request (RFC 7616 section 3.5). The lock is held.
func (dc *digestClient) takeNextNonces(res *message) {
	for _, by := range []*challenger{byUserAgent, byProxy} {
		next := nextNonce(res.list(by.info))
		for _, n := range slices.Backward(dc.nonces) { // the field names no realm
			if next != "" && n.realm.by == by {
				n.challenge = new(*n.challenge)
				n.challenge.Nonce, n.count = next, 0
				dc.keep(n)
				break
			}
		}
	}
}

func nextNonce(info []string) string {
	for _, text := range info {
		if p, err := parseParams(text); err == nil && len(p) == 1 && p[0].name == "nextnonce" {
			return p[0].value
		}
	}
	return ""
}

// challengesOf returns the best supported challenge of each realm. A proxy that forks may return several realms (RFC 3261
// section 22.3).
func challengesOf(res *message) (best []nonce) {
	for _, by := range []*challenger{byUserAgent, byProxy} {
		for _, text := range res.all(by.challenge) {
			c, supported := parseChallenge(text)
			if !supported {
				continue
			}
			n := nonce{realm: realm{by, c.Realm}, challenge: c}
			switch i := slices.IndexFunc(best, func(other nonce) bool { return other.realm == n.realm }); {
			case i < 0:
				best = append(best, n)
			case slices.Index(algorithms, c.Algorithm) < slices.Index(algorithms, best[i].challenge.Algorithm):
				best[i] = n
			}
		}
	}
	return best
}

func parseChallenge(text string) (_ *digest.Challenge, supported bool) {
	c, err := digest.ParseChallenge(text)
	if err != nil {
		return nil, false
	}
	c.Algorithm = cmp.Or(strings.ToUpper(c.Algorithm), "MD5")
	for i, qop := range c.QOP {
		c.QOP[i] = strings.TrimSpace(qop)
	}
	return c, slices.Contains(algorithms, c.Algorithm) && digest.CanDigest(c)
}
