package screening

import (
	"cmp"
	"crypto/hmac"
	"crypto/md5"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"strconv"
	"strings"

	"github.com/icholy/digest"

	"github.com/conclave-voice/conclave/store"
)

const (
	maxHeader = 4096 // bytes of one header value that are parsed
	maxName   = 128  // bytes of a user name
	maxHeads  = 8    // credentials in one request: one for each proxy on the way
)

// algorithm is a digest algorithm that is offered.
type algorithm struct {
	name    string
	hexSize int
	ha1     func(store.SIPUser) string
}

// algorithms are the offered algorithms, the best first (RFC 8760 section 2.3). They are never modified.
var algorithms = [...]algorithm{
	{"SHA-256", 2 * sha256.Size, func(u store.SIPUser) string { return u.HA1SHA256 }},
	{"MD5", 2 * md5.Size, func(u store.SIPUser) string { return u.HA1MD5 }},
}

// HA1 returns the stored form of a password: the hex MD5 and SHA-256 of username:realm:password (RFC 7616 section 3.4.2). Either suffices
// to log in to this realm, so they are as secret as the password.
func HA1(username, realm, password string) (md5Hex, sha256Hex string) {
	return algorithms[1].hash(username, realm, password), algorithms[0].hash(username, realm, password)
}

// hash returns the hex hash of parts joined by colons.
func (a algorithm) hash(parts ...string) string {
	text, digits := appendJoined(make([]byte, 0, 256), ':', parts), make([]byte, 0, 2*sha256.Size)
	if a.name == "MD5" {
		sum := md5.Sum(text)
		return string(hex.AppendEncode(digits, sum[:]))
	}
	sum := sha256.Sum256(text)
	return string(hex.AppendEncode(digits, sum[:]))
}

func appendJoined(b []byte, separator byte, parts []string) []byte {
	for i, part := range parts {
		if i > 0 {
			b = append(b, separator)
		}
		b = append(b, part...)
	}
	return b
}

// credentials are digest credentials that can be verified.
type credentials struct {
	digest.Credentials
	algorithm algorithm
	count     uint32
	ticket    string          // has been cut off the Username
	device    store.DeviceTag // likewise
}

// proves reports whether the response was made with a password's hash.
func (c *credentials) proves(ha1, method string) bool {
	return hmac.Equal([]byte(c.algorithm.response(ha1, method, c)), []byte(strings.ToLower(c.Response)))
}

// response computes the expected digest response (RFC 7616 section 3.4.1; without qop RFC 2617 section 3.2.2.1).
func (a algorithm) response(ha1, method string, c *credentials) string {
	if c.count == uncounted {
		return a.hash(strings.ToLower(ha1), c.Nonce, a.hash(method, c.URI))
	}
	count := hex.EncodeToString(binary.BigEndian.AppendUint32(nil, c.count))
	return a.hash(strings.ToLower(ha1), c.Nonce, count, c.Cnonce, "auth", a.hash(method, c.URI))
}

// parseCredentials finds the credentials for realm among the header values. It returns nil and Missing if there are none, or nil and
// Malformed if they cannot be verified. Those of other realms are meant for other hops.
func parseCredentials(values []string, realm string) (*credentials, Outcome) {
	outcome := Missing
	for _, value := range values[:min(len(values), maxHeads)] {
		if len(value) > maxHeader {
			return nil, Malformed
		}
		params, isDigest := digest.CutPrefix(value)
		if !isDigest {
			continue
		}
		given, ok := parseParams(params)
		if !ok {
			outcome = Malformed
			continue
		}
		if given.Realm != realm {
			continue
		}
		if c := checkable(&given); c != nil {
			return c, Accepted
		}
		outcome = Malformed
	}
	return nil, outcome
}

// parseParams reads the parameters of credentials (RFC 7616 section 3.4). digest.ParseCredentials would allocate 6 kB for that.
func parseParams(s string) (c digest.Credentials, ok bool) {
	for more := true; more; {
		name, rest, found := strings.Cut(s, "=")
		value, rest, closed := cutParamValue(strings.TrimSpace(rest))
		if s, more = strings.CutPrefix(strings.TrimSpace(rest), ","); !found || !closed || !more && s != "" {
			return c, false
		}
		switch strings.TrimSpace(name) {
		case "username":
			c.Username = value
		case "realm":
			c.Realm = value
		case "nonce":
			c.Nonce = value
		case "uri":
			c.URI = value
		case "response":
			c.Response = value
		case "algorithm":
			c.Algorithm = value
		case "cnonce":
			c.Cnonce = value
		case "qop":
			c.QOP = value
		case "userhash":
			c.Userhash = strings.EqualFold(value, "true")
		case "nc":
			count, err := strconv.ParseInt(value, 16, 32)
			if err != nil {
				return c, false
			}
			c.Nc = int(count)
		}
	}
	return c, true
}

// cutParamValue splits off a token or a quoted string. closed is false if the closing quote is missing.
func cutParamValue(s string) (value, rest string, closed bool) {
	rest, quoted := strings.CutPrefix(s, `"`)
	if !quoted {
		value, _, _ = strings.Cut(s, ",")
		return strings.TrimSpace(value), s[len(value):], true
	}
	if value, rest, closed = strings.Cut(rest, `"`); !strings.Contains(value, `\`) {
		return value, rest, closed
	}
	var unescaped []byte
	for i := 1; i < len(s); i++ {
		if s[i] == '"' {
			return string(unescaped), s[i+1:], true
		}
		if s[i] == '\\' && i+1 < len(s) {
			i++
		}
		unescaped = append(unescaped, s[i])
	}
	return "", "", false
}

// checkable returns credentials that answer a challenge of ours, or nil. A server must take those without qop too (RFC 3261
// section 22.4).
func checkable(given *digest.Credentials) *credentials {
	user, ticket, _ := strings.Cut(given.Username, ticketMark)
	var device store.DeviceTag
	if ticket != "" {
		given.Username = user
	} else {
		given.Username, device = store.CutDeviceLogin(given.Username)
	}
	if given.Userhash || given.Username == "" || len(given.Username) > maxName || len(ticket) > maxTicket {
		return nil
	}
	count := uint32(given.Nc)
	if given.QOP == "" {
		count = uncounted // the response does not cover an nc that is there
	} else if given.QOP != "auth" || given.Nc < 1 || count == uncounted || given.Cnonce == "" {
		return nil
	}
	name := cmp.Or(given.Algorithm, "MD5") // RFC 7616 section 3.3
	for _, a := range algorithms {
		if strings.EqualFold(a.name, name) {
			return &credentials{Credentials: *given, algorithm: a, count: count, ticket: ticket, device: device}
		}
	}
	return nil
}

// sameUser reports whether two SIP URIs have the same user part. RFC 7616 section 3.4.6 compares whole URIs, but proxies rewrite host,
// port and parameters, and only the called number needs protection.
func sameUser(a, b string) bool { return a == b || userPart(a) == userPart(b) }

// userPart returns the user of a SIP URI or the number of a tel URI, without password and parameters. A SIP URI without "@", as in
// REGISTER, has none.
func userPart(uri string) string {
	scheme, rest, _ := strings.Cut(uri, ":")
	user, _, ok := strings.Cut(rest, "@")
	if !ok && !strings.EqualFold(scheme, "tel") {
		return ""
	}
	user, _, _ = strings.Cut(user, ":")
	user, _, _ = strings.Cut(user, ";")
	return user
}
