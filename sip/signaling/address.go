package signaling

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"strings"

	"github.com/emiago/sipgo/sip"
)

// Party identifies a caller or a callee.
type Party struct {
	User    string `json:"User"` // as it came: escapes are kept
	Host    string `json:"Host"`
	Display string `json:"Display"` // without quotes
}

// param is a parameter of a header field; the name is in lower case.
type param struct{ name, value string }

// address is a name-addr or addr-spec with parameters (RFC 3261 section 20.10).
type address struct {
	display string
	spec    string // the URI as it came
	uri     sip.Uri
	params  []param
}

func (a *address) param(name string) string {
	for _, p := range a.params {
		if p.name == name {
			return p.value
		}
	}
	return ""
}

func (a *address) party() Party {
	return Party{User: shownUser(&a.uri), Host: a.uri.Host, Display: a.display}
}

// nameAddr is the address with its URI parameters and without those of the field.
func (a *address) nameAddr() string {
	if a.display == "" {
		return "<" + a.spec + ">"
	}
	return quote(a.display) + " <" + a.spec + ">"
}

// hasValidHost checks the host of a SIP URI. sipgo takes any text for a name, and ignores text that follows an IPv6 address.
func (a *address) hasValidHost() bool {
	if !strings.HasPrefix(a.uri.Host, "[") {
		return isToken(a.uri.Host)
	}
	_, rest, _ := strings.Cut(a.spec, a.uri.Host)
	return rest == "" || strings.ContainsAny(rest[:1], ":;?")
}

// uriUser is the user part, or the number of a tel URI.
func uriUser(u *sip.Uri) string {
	if u.Scheme == "urn" {
		return "urn:" + u.Raw()
	}
	if u.Scheme == "tel" {
		number, _, _ := strings.Cut(u.Raw(), ";")
		return number
	}
	return u.User
}

// dialledUser is uriUser for a number that may be called. A local number of a tel URI keeps its phone-context, as it does in the user
// part of a SIP URI (RFC 3261 section 19.1.6).
func dialledUser(u *sip.Uri) string { return userWithParameter(u, "phone-context=") }

// shownUser is uriUser for a number that may be shown. Only a phone-context that names a country changes how that number is read.
func shownUser(u *sip.Uri) string { return userWithParameter(u, "phone-context=+") }

// userWithParameter is uriUser, followed by the parameter of a local tel URI that begins with prefix.
func userWithParameter(u *sip.Uri, prefix string) string {
	user := uriUser(u)
	if u.Scheme != "tel" || strings.HasPrefix(user, "+") {
		return user
	}
	for p := range strings.SplitSeq(u.Raw(), ";") {
		if strings.HasPrefix(strings.ToLower(p), prefix) {
			return user + ";" + p
		}
	}
	return user
}

// NameAddr formats a URI and its display name, which may be empty, for a header (RFC 3261 section 25.1).
func NameAddr(display, uri string) string {
	if display == "" {
		return "<" + clean(uri) + ">"
	}
	return quote(display) + " <" + clean(uri) + ">"
}

func quote(s string) string { return `"` + quoter.Replace(s) + `"` }

var quoter = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\r", " ", "\n", " ")

// parseAddress reads what sipgo's parser takes too generously: it keeps unbalanced
// quotes and spaces inside the URI (RFC 4475 section 3.1.2). The URI itself is parsed
// by sipgo.
func parseAddress(s string) (address, error) {
	var a address
	s = strings.TrimSpace(s)
	rest := s
	if i := bracket(s); i > 0 {
		// Quotes that the name needs and lacks are inferred (RFC 4475 section 3.1.2.15).
		a.display, rest = strings.TrimSpace(s[:i]), s[i:]
		if text, after, err := unquote(a.display); a.display[0] == '"' && err == nil && after == "" {
			a.display = text
		}
	}
	params := ""
	if strings.HasPrefix(rest, "<") {
		end := strings.IndexByte(rest, '>')
		if end < 0 {
			return a, errors.New("no closing angle bracket")
		}
		// Blanks around the URI are ignored (section 3.1.2.14 there).
		a.spec, params = strings.TrimSpace(rest[1:end]), strings.TrimSpace(rest[end+1:])
		if params != "" && params[0] != ';' {
			return a, errors.New("text after the closing angle bracket")
		}
		params = strings.TrimPrefix(params, ";")
	} else {
		var found bool
		if a.spec, params, found = strings.Cut(rest, ";"); found && params == "" {
			return a, errors.New("an empty parameter")
		}
		a.spec = strings.TrimSpace(a.spec)
		if strings.ContainsAny(a.spec, ",?") {
			return a, errors.New("a URI that needs angle brackets")
		}
	}
	if strings.ContainsAny(a.spec, " \t\"<>") {
		return a, errors.New("a space or quote inside the URI")
	}
	if err := parseURI(a.spec, &a.uri); err != nil {
		return a, err
	}
	var err error
	a.params, err = parseParams(params)
	return a, err
}

// bracket is where the first angle bracket outside of quotes opens; -1: none does.
func bracket(s string) int {
	quoted := false
	for i := 0; i < len(s); i++ {
		switch c := s[i]; {
		case quoted && c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case c == '<' && !quoted:
			return i
		}
	}
	return -1
}

func parseURI(s string, uri *sip.Uri) (err error) {
	if !parsePlainURI(s, uri) {
		parsed := new(sip.Uri) // it escapes to the heap, which uri need not
		err = parseAnyURI(s, parsed)
		*uri = *parsed
	}
	return err
}

// parsePlainURI parses the usual form sip:[user@]host[:port] without allocating. It returns false for all others.
func parsePlainURI(s string, uri *sip.Uri) bool {
	rest, isSIP := strings.CutPrefix(s, "sip:")
	user, hostPort, hasUser := strings.Cut(rest, "@")
	if !hasUser {
		user, hostPort = "", rest
	}
	host, digits, hasPort := strings.Cut(hostPort, ":")
	if !isSIP || hasUser && !isToken(user) || !isToken(host) || host == "*" || hasPort && !isToken(digits) {
		return false
	}
	port, err := strconv.ParseUint(cmp.Or(digits, "0"), 10, 16)
	*uri = sip.Uri{Scheme: "sip", User: user, Host: host, Port: int(port)}
	return err == nil
}

// parseAnyURI parses with sipgo, which panics for none of 3 million mutations, but
// the check is cheap.
func parseAnyURI(s string, uri *sip.Uri) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("parse URI: %v", r)
		}
	}()
	if err := sip.ParseUri(s, uri); err != nil {
		return err
	}
	if uri.Wildcard {
		return errors.New("* is not a URI")
	}
	if (uri.Scheme == "sip" || uri.Scheme == "sips") && (uri.Host == "" || uri.Port < 0 || uri.Port > 65535) {
		return errors.New("a SIP URI without a host, or with an invalid port")
	}
	return nil
}

// unquote reads a quoted string at the start of s.
func unquote(s string) (text, rest string, err error) {
	var b strings.Builder
	for i := 1; i < len(s); i++ {
		switch c := s[i]; c {
		case '\\':
			i++
			if i < len(s) {
				b.WriteByte(s[i])
			}
		case '"':
			return b.String(), s[i+1:], nil
		default:
			b.WriteByte(c)
		}
	}
	return "", "", errors.New("no closing quote")
}

// parseParams reads ;-separated parameters. Empty ones are an error.
func parseParams(s string) ([]param, error) {
	if strings.TrimSpace(s) == "" {
		return nil, nil
	}
	params := make([]param, 0, min(strings.Count(s, ";")+1, 8))
	for p, more := "", true; more; {
		p, s, more = cutValue(s, ';')
		name, value, _ := strings.Cut(p, "=")
		name, value = strings.ToLower(strings.TrimSpace(name)), strings.TrimSpace(value)
		if !isToken(name) {
			return nil, fmt.Errorf("parameter %q has an invalid name", p)
		}
		if strings.HasPrefix(value, `"`) {
			text, _, err := unquote(value)
			if err != nil {
				return nil, err
			}
			value = text
		}
		params = append(params, param{name, value})
	}
	return params, nil
}

// via is a Via header field value (RFC 3261 section 20.42).
type via struct {
	version, transport, host string
	port                     int
	params                   []param
}

func parseVia(s string) (via, error) {
	var v via
	protocol, rest, _ := strings.Cut(s, "/")
	version, rest, found := strings.Cut(rest, "/")
	if !found || !strings.EqualFold(strings.TrimSpace(protocol), "SIP") {
		return v, errors.New("a Via without SIP/2.0/transport")
	}
	v.version = strings.TrimSpace(version)
	hop, params, found := strings.Cut(strings.TrimSpace(rest), ";")
	words := strings.Fields(hop)
	if len(words) < 2 || !isToken(words[0]) {
		return v, errors.New("a Via without transport and host")
	}
	v.transport = strings.ToUpper(words[0])
	if err := v.parseSentBy(strings.Join(words[1:], "")); err != nil {
		return v, err
	}
	if found && strings.TrimSpace(params) == "" {
		return v, errors.New("an empty parameter in Via")
	}
	var err error
	v.params, err = parseParams(params)
	return v, err
}

func (v *via) parseSentBy(s string) error {
	host, port := s, ""
	if i := strings.LastIndexByte(s, ':'); i >= 0 && !strings.HasSuffix(s, "]") {
		host, port = s[:i], s[i+1:]
		n, err := strconv.ParseUint(port, 10, 16)
		if err != nil {
			return errors.New("a Via with an invalid port")
		}
		v.port = int(n)
	}
	v.host = strings.Trim(host, "[]")
	if v.host == "" || strings.ContainsAny(host, ",;\"<>") {
		return errors.New("a Via without a host")
	}
	return nil
}

func (v *via) param(name string) (string, bool) {
	for _, p := range v.params {
		if p.name == name {
			return p.value, true
		}
	}
	return "", false
}

func (v *via) branch() string {
	b, _ := v.param("branch")
	return b
}

// appendAnnotated appends the Via for our responses: with received, where sent-by does not
// name the source (RFC 3261 section 18.2.1), and with rport filled in (RFC 3581
// section 4). The rest stays as it came.
func appendAnnotated(b []byte, value string, v via, source netip.AddrPort) []byte {
	if _, wantsPort := v.param("rport"); !wantsPort {
		if host, err := netip.ParseAddr(v.host); err == nil && host.Unmap() == source.Addr() {
			return append(b, value...)
		}
	}
	p, rest, more := cutValue(value, ';')
	for b = append(b, p...); more; {
		p, rest, more = cutValue(rest, ';')
		name, _, _ := strings.Cut(p, "=")
		switch strings.ToLower(strings.TrimSpace(name)) {
		case "received":
		case "rport":
			b = strconv.AppendInt(append(b, ";rport="...), int64(source.Port()), 10)
		default:
			b = append(append(b, ';'), p...)
		}
	}
	return source.Addr().WithZone("").AppendTo(append(b, ";received="...))
}
