package signaling

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// REGISTER (RFC 3261 section 10.3, RFC 5626). This file has the formats; a Registrar decides.

// Registrar is a Handler that takes registrations.
type Registrar interface {
	// ServeRegister returns all contacts that the user has afterwards, or a rejection.
	ServeRegister(ctx context.Context, r *Register) ([]Registered, *Rejection)
}

// Register is a phone's REGISTER request.
type Register struct {
	Origin
	User     string // the phone's user, unescaped
	Domain   string // the host of its address of record, with the port if that has one; empty if it is too long
	Contacts []Registered
	All      bool // every contact of the user is to be removed
	CallID   string
	CSeq     uint32
	Path     []string // proxies in between (RFC 3327)
	Agent    string   // the phone's User-Agent
	// Answered, if the Registrar sets it, is called once the 200 has been sent. A phone may refuse requests that arrive earlier.
	Answered func()
	// NoPush makes AcceptPush do nothing.
	NoPush bool

	capabilities []Header
}

// Registered is one phone's binding.
type Registered struct {
	URI      string
	Instance string        // identifies the phone at any address; empty: not given
	RegID    int           // identifies one of its flows; 0: not given
	Lasts    time.Duration // the granted expiry; 0: remove it
	Push     *Push         // see AcceptPush

	asked askedContact
}

// askedContact is a contact before any limit.
type askedContact struct {
	uri         string
	lasts       time.Duration
	wakesItself bool
}

// Registration expiry times.
const (
	shortestRegistration = 10 * time.Second
	longestRegistration  = time.Hour
	// natRegistration makes a phone behind a NAT register often enough to keep its port open; many NATs close it after 30 s. A phone that
	// sends its own keep-alives gets the same interval for them.
	natRegistration = 25 * time.Second
)

// Limits on the stored parts of a request.
const (
	maxContacts = 16
	maxContact  = 512 // bytes, also of an instance and of all proxies together
	maxAgent    = 128
	maxDomain   = 128
)

// decide runs a possibly slow handler for an out-of-dialog request, unless too many are pending.
func (e *Endpoint) decide(t *serverTx, answer func()) {
	if e.draining.Load() || e.pending.Load() >= int64(room(e.config.Limits.MaxPending, t.stranger)) {
		t.reject(503, "", retryAfter(jittered(overloadPause)))
		return
	}
	e.pending.Add(1)
	if !e.tasks.spawn(func() {
		defer e.pending.Add(-1)
		answer()
	}) {
		e.pending.Add(-1)
		t.reject(503, "", retryAfter(drainPause))
	}
}

// readRegister copies strings, because a substring would retain the whole message.
func readRegister(t *serverTx) (*Register, *refusal) {
	user, err := url.PathUnescape(t.to.uri.User)
	if err != nil || user == "" {
		return nil, badRequest("To Names No User")
	}
	agent := t.get("user-agent")
	r := &Register{Origin: Origin{t}, User: strings.Clone(user), CallID: strings.Clone(t.callID), CSeq: t.cseq, Path: cloned(t.list("path")),
		Agent: strings.Clone(agent[:min(len(agent), maxAgent)])}
	if domain := t.to.uri.HostPort(); len(domain) <= maxDomain {
		r.Domain = strings.Clone(strings.TrimSuffix(domain, ":0"))
	}
	contacts := t.list("contact")
	if len(contacts) > maxContacts || len(strings.Join(r.Path, ""))+len(r.CallID) > maxContact {
		return nil, badRequest("Too Many Contacts Or Proxies")
	}
	if slices.Contains(contacts, "*") {
		r.All = true
		if len(contacts) > 1 || t.get("expires") != "0" {
			return nil, badRequest("Contact * Needs Expires 0")
		}
		return r, nil
	}
	for _, text := range contacts {
		c, bad := r.readContact(text)
		if bad != nil {
			return nil, bad
		}
		r.Contacts = append(r.Contacts, c)
	}
	return r, nil
}

func (r *Register) readContact(text string) (Registered, *refusal) {
	a, err := parseAddress(text)
	if err != nil || !isSIP(a.uri.Scheme) || len(a.spec) > maxContact || len(a.param("+sip.instance")) > maxContact {
		return Registered{}, badRequest("Malformed Contact")
	}
	c := Registered{URI: strings.Clone(a.spec), Instance: strings.Clone(a.param("+sip.instance")), Lasts: longestRegistration}
	c.asked = askedContact{c.URI, c.Lasts, slices.ContainsFunc(a.params, func(p param) bool { return p.name == "+sip.pnsreg" })}
	if id, err := strconv.ParseUint(a.param("reg-id"), 10, 31); err == nil && c.Instance != "" {
		c.RegID = int(id)
	}
	// A time that cannot be read counts as an hour (RFC 3261 section 20.19).
	if seconds, err := strconv.ParseUint(cmp.Or(a.param("expires"), r.tx.get("expires")), 10, 32); err == nil {
		c.asked.lasts = time.Duration(seconds) * time.Second
		c.Lasts = min(c.asked.lasts, longestRegistration)
	}
	if c.Lasts > 0 && c.Lasts < shortestRegistration {
		return c, &refusal{status: 423, extra: []Header{{"Min-Expires", inSeconds(shortestRegistration)}}}
	}
	if u, is := r.tx.flow.(*udpFlow); is && u.source.nat && !r.outbound(c) {
		c.Lasts = min(c.Lasts, natRegistration)
	}
	return c, nil
}

// outbound reports whether a phone keeps its flow alive itself, and registers again when that fails.
func (r *Register) outbound(c Registered) bool {
	return c.RegID != 0 && r.tx.hasToken("supported", "outbound") && len(r.tx.list("via")) == 1
}

// answer returns the header fields of the 200.
func (r *Register) answer(all []Registered) []Header {
	headers := make([]Header, 0, len(all)+1)
	for _, c := range all {
		uri := r.shownURI(c)
		if uri == "" {
			continue
		}
		value := "<" + uri + ">;expires=" + inSeconds(c.Lasts)
		if c.Instance != "" {
			value += ";+sip.instance=" + quote(c.Instance)
		}
		if c.RegID != 0 {
			value += fmt.Sprint(";reg-id=", c.RegID)
		}
		headers = append(headers, Header{"Contact", value})
	}
	if r.tx.hasToken("supported", "path") {
		headers = append(headers, Header{"Path", strings.Join(r.Path, ", ")})
	}
	if slices.ContainsFunc(r.Contacts, r.outbound) {
		headers = append(headers, Header{"Require", "outbound"}, Header{"Flow-Timer", inSeconds(natRegistration)})
	}
	return append(append(headers, r.capabilities...), allowAllHeader)
}

func inSeconds(d time.Duration) string { return strconv.Itoa(int(d.Round(time.Second) / time.Second)) }
