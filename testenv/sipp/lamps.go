package sipp

import (
	"fmt"
	"html"
	"strconv"
	"testing"

	"github.com/conclave-voice/conclave/testenv/loopback"
)

// Lamps is a phone that subscribes to the dialog event package (RFC 4235). Each key counts as a call in the [Result].
type Lamps struct {
	Target             string // HOST:PORT of the node
	Username, Password string
	// Watches is the user, extension or slot of all keys: SIPp signs every request for the same URI.
	Watches string
	Keys    int // that subscribe at once, up to 100; default 1
	TCP     bool
	// Shows are regular expressions. Each key waits for a document that matches the first, then the second, and so on. Over UDP it
	// answers whichever node notifies.
	Shows []string
	// Unsubscribes ends each subscription at Target afterwards.
	Unsubscribes bool
}

// Subscribe starts the phone and returns. It ends when all keys have seen all documents.
func Subscribe(t testing.TB, l Lamps) *Running {
	t.Helper()
	const local = "127.0.0.1"
	setDefault(&l.Keys, 1)
	r := prepare(t, nil, local, l.TCP, false, loopback.Ports(t, 1))
	r.writeScenario(t, l.scenario())
	keys := strconv.Itoa(l.Keys)
	args := append(r.args(local, l.TCP, false, loopback.Ports(t, 4)), r.logMessages()...)
	r.start(t, append(args, "-auth_uri", l.Watches+"@"+l.Target, "-m", keys, "-l", keys, "-r", "10000", l.Target))
	return r
}

func (l Lamps) scenario() string {
	s := open(0, 0, nil)
	l.subscribe(s, "3600", "")
	for i, want := range l.Shows {
		l.awaitDocument(s, fmt.Sprint("shown", i), want)
	}
	if l.Unsubscribes {
		l.subscribe(s, "0", "[peer_tag_param]")
		s.notified(`search_in="hdr" header="Subscription-State:"`, "terminated")
		s.line(`<Reference variables="seen"/>`)
	}
	if !l.TCP {
		s.line(`<Reference variables="via"/>`)
	}
	s.finish()
	return s.String()
}

func (l Lamps) subscribe(s *scenario, expires, toTag string) {
	uri := "sip:" + l.Watches + "@" + l.Target
	send := func(headers ...string) {
		s.sequence++
		s.message(resend, "", "", append([]string{
			"SUBSCRIBE " + uri + " SIP/2.0", viaOf(s.sequence, "SUBSCRIBE"), "From: <sip:" + l.Username + "@[local_ip]>;tag=[pid]key[call_number]",
			"To: <" + uri + ">" + toTag, "Call-ID: [call_id]", fmt.Sprintf("CSeq: %d SUBSCRIBE", s.sequence), contact, maxForwards, agent,
			"Event: dialog", "Accept: application/dialog-info+xml", "Expires: " + expires,
		}, headers...)...)
	}
	send()
	s.receive("response", "401", `auth="true"`)
	send(fmt.Sprintf("[authentication username=%s password=%s]", l.Username, l.Password))
	s.receive("response", "200", "")
}

// awaitDocument answers NOTIFYs until one matches, which sets a variable.
func (l Lamps) awaitDocument(s *scenario, variable, want string) {
	again, shown := s.newLabel(), s.newLabel()
	s.label(again)
	s.line(`<recv request="NOTIFY" test="%s" next="%s"><action>`, variable, shown)
	s.line(`<ereg regexp="%s" search_in="body" assign_to="%s"/>`, html.EscapeString(want), variable)
	if !l.TCP { // SIPp sends even its responses to where it has sent its request
		s.line(`<ereg regexp="UDP ([0-9.]+):([0-9]+)" search_in="hdr" header="Via:" assign_to="via,host,port"/>`)
		s.line(`<setdest host="[$host]" port="[$port]" protocol="udp"/>`)
	}
	s.line(`</action></recv>`)
	s.response("200 OK", `next="`+again+`"`, "")
	s.label(shown)
	s.response("200 OK", "", "")
}
