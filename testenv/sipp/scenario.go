package sipp

import (
	"fmt"
	"html"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/testenv/pcap"
)

// The labels that all scenarios have. Steps number theirs from firstLabel on.
const (
	labelEnd      = "1" // the call is over
	labelHangUp   = "2" // send BYE
	labelByeCame  = "3" // BYE has come
	labelAnswered = "4" // the INVITE was answered
	labelMade     = "5" // the call is up
	firstLabel    = 10
)

// hangUpRequest is the method by which a test makes a call hang up. SIPp has no other way to control an active call.
const hangUpRequest = "MESSAGE"

// scenario is an XML scenario being written. The dialog's own CSeq numbers and
// labels are known while writing, so the scenario has no variables for them.
type scenario struct {
	strings.Builder
	local, remote string // the From and To of our requests in the dialog
	codec         pcap.Codec
	noEvents      bool
	refusal       int // status of the answers to re-INVITEs; 0: 200
	timeout       time.Duration
	sequence      int // CSeq of our last request
	version       int // of our last SDP
	labels        int
	captures      map[*pcap.Stream]string // where the streams' files are
}

// open returns a scenario with its head.
func open(codec pcap.Codec, timeout time.Duration, captures map[*pcap.Stream]string) *scenario {
	s := &scenario{codec: codec, timeout: timeout, labels: firstLabel, captures: captures}
	s.line(`<?xml version="1.0" encoding="UTF-8"?>`)
	s.line(`<scenario name="conclave">`)
	return s
}

func (s *scenario) line(format string, a ...any) {
	fmt.Fprintf(s, format+"\n", a...)
}

func (s *scenario) newLabel() string {
	s.labels++
	return fmt.Sprint(s.labels)
}

func (s *scenario) label(id string) { s.line(`<label id="%s"/>`, id) }

// jump goes to a label. SIPp obeys "next" only of a message or a nop.
func (s *scenario) jump(label string) { s.line(`<nop next="%s"/>`, label) }

// receive waits for a message. kind is request or response; attributes are
// further ones of the element.
func (s *scenario) receive(kind, value, attributes string) {
	s.line(`<recv %s="%s" %s/>`, kind, value, attributes)
}

// message sends one. The body may be empty.
func (s *scenario) message(attributes, contentType, body string, head ...string) {
	s.line(`<send %s><![CDATA[`, attributes)
	for _, h := range head {
		s.line("%s", h)
	}
	if body == "" {
		s.line("Content-Length: 0\n\n]]></send>")
		return
	}
	s.line("Content-Type: %s\nContent-Length: [len]\n\n%s\n]]></send>", contentType, body)
}

const (
	contact     = "Contact: <sip:conclave-test@[local_ip]:[local_port];transport=[transport]>"
	maxForwards = "Max-Forwards: 70"
	agent       = "User-Agent: conclave-testenv"
	sdpType     = "application/sdp"
	// A request that is not answered is sent again (RFC 3261 timer E).
	resend = `retrans="500"`
)

// viaOf is the Via of a request. The branch names the transaction by its method
// and number, so that a CANCEL and an ACK can have that of their INVITE.
func viaOf(sequence int, method string) string {
	return fmt.Sprintf("Via: SIP/2.0/[transport] [local_ip]:[local_port];branch=z9hG4bK-[pid]-[call_number]-%s-%d", method, sequence)
}

// request sends a request inside the dialog. An ACK has the number of the INVITE
// before it.
func (s *scenario) request(method, attributes, contentType, body string, headers ...string) {
	if method != "ACK" {
		s.sequence++
	}
	head := []string{method + " [next_url] SIP/2.0", viaOf(s.sequence, method), "[routes]", "From: " + s.local, "To: " + s.remote,
		"Call-ID: [call_id]", fmt.Sprintf("CSeq: %d %s", s.sequence, method), contact, maxForwards, agent}
	s.message(attributes, contentType, body, append(head, headers...)...)
}

// response answers the request just received.
func (s *scenario) response(status, attributes, body string) {
	s.message(attributes, sdpType, body, "SIP/2.0 "+status, "[last_Via:]", "[last_Record-Route:]",
		"[last_From:]", "[last_To:]", "[last_Call-ID:]", "[last_CSeq:]", contact, agent)
}

// sdp returns a session description with only the codec and optional telephone events, so that the played audio matches the negotiation.
func (s *scenario) sdp(d direction) string {
	s.version++
	encoding := map[pcap.Codec]string{pcap.PCMU: "PCMU", pcap.PCMA: "PCMA"}[s.codec]
	formats := []string{fmt.Sprint(s.codec)}
	attributes := []string{fmt.Sprintf("a=rtpmap:%d %s/8000", s.codec, encoding)}
	if !s.noEvents {
		formats = append(formats, fmt.Sprint(pcap.EventType))
		attributes = append(attributes, fmt.Sprintf("a=rtpmap:%d telephone-event/8000", pcap.EventType),
			fmt.Sprintf("a=fmtp:%d 0-15", pcap.EventType))
	}
	return strings.Join(append([]string{
		"v=0",
		fmt.Sprintf("o=conclave-test 1 %d IN IP[media_ip_type] [media_ip]", s.version),
		"s=-",
		"c=IN IP[media_ip_type] [media_ip]",
		"t=0 0",
		"m=audio [media_port] RTP/AVP " + strings.Join(formats, " "),
		"a=ptime:20",
		"a=" + string(d),
	}, attributes...), "\n")
}

// during waits for d, responding to the peer's requests; a BYE ends the call. The timeout is set on the first message, where SIPp waits,
// and on the last, which it checks after an optional one without a jump.
func (s *scenario) during(d time.Duration) {
	again, reinvited, over := s.newLabel(), s.newLabel(), s.newLabel()
	s.label(again)
	timeout := fmt.Sprintf(`timeout="%d" ontimeout="%s"`, max(1, d.Milliseconds()), over)
	s.receive("request", "INVITE", `optional="true" next="`+reinvited+`" `+timeout)
	s.receive("request", hangUpRequest, `optional="true" next="`+labelHangUp+`"`)
	s.receive("request", "BYE", `next="`+labelByeCame+`" `+timeout)
	s.label(reinvited)
	if s.refusal != 0 {
		s.response(fmt.Sprint(s.refusal, " Refused"), resend, "")
	} else {
		s.response("200 OK", resend, s.sdp("sendrecv"))
	}
	s.receive("request", "ACK", `next="`+again+`"`)
	s.label(over)
}

// sendPause is a short wait after a send. SIPp polls its sockets before the next command, and treats a message as unexpected unless it is
// at a receive.
const sendPause = time.Millisecond

// steps writes what a party does in the call. It begins behind an ACK.
func (s *scenario) steps(steps []Step) {
	s.during(sendPause)
	for _, step := range steps {
		if step.stream != nil {
			s.line(`<nop><action><exec play_pcap_audio="%s"/></action></nop>`, html.EscapeString(s.captures[step.stream]))
		}
		for _, key := range step.info {
			s.request("INFO", resend, "application/dtmf-relay", fmt.Sprintf("Signal=%c\nDuration=160", key))
			s.receive("response", "200", "")
		}
		if step.refer != "" {
			s.request("REFER", resend, "", "", "Refer-To: <"+step.refer+">")
			s.receive("response", "202", "")
			for range 2 { // 100 Trying, and the final status
				s.receive("request", "NOTIFY", "")
				s.response("200 OK", "", "")
			}
		}
		if step.watch != nil {
			s.watch(step.watch)
		}
		if step.offer != "" {
			s.request("INVITE", resend, sdpType, s.sdp(step.offer), step.extra...)
			s.receive("response", "100", `optional="true"`)
			s.receive("response", "200", `rrs="true"`)
			s.request("ACK", "", "", "")
			s.during(sendPause)
		}
		if step.wait > 0 {
			s.during(step.wait)
		}
	}
}

// watch subscribes, checks each notification, and unsubscribes.
func (s *scenario) watch(notifications []string) {
	subscribe := func(expires string) {
		s.request("SUBSCRIBE", resend, "", "", "Event: conference", "Accept: application/conference-info+xml", "Expires: "+expires)
		s.receive("response", "200", "")
	}
	subscribe("600")
	for _, want := range notifications {
		s.notified(`search_in="body"`, want)
	}
	subscribe("0")
	s.notified(`search_in="hdr" header="Subscription-State:"`, "terminated")
	s.line(`<Reference variables="seen"/>`)
}

// notified waits for a notification, and wants something in it. The expression has no quotes.
func (s *scenario) notified(where, want string) {
	s.line(`<recv request="NOTIFY"><action><ereg regexp="%s" %s check_it="true" assign_to="seen"/></action></recv>`, html.EscapeString(want), where)
	s.response("200 OK", "", "")
}

// closing writes the end of the call and of the scenario.
func (s *scenario) closing(end End) {
	if end == AwaitBye {
		s.during(s.timeout)
	}
	s.label(labelHangUp)
	s.request("BYE", resend, "", "")
	// Both may hang up at the same time: each answers the other's BYE.
	both, answered := s.newLabel(), s.newLabel()
	s.receive("request", "BYE", `optional="true" next="`+both+`"`)
	s.receive("response", "481", `optional="true" next="`+labelEnd+`"`)
	s.receive("response", "200", `next="`+labelEnd+`"`)
	s.label(both)
	s.response("200 OK", "", "")
	s.receive("response", "481", `optional="true" next="`+answered+`"`)
	s.receive("response", "200", "")
	s.label(answered)
	s.jump(labelEnd)

	s.label(labelByeCame)
	s.response("200 OK", "", "")
	s.finish()
}

// finish writes the label to which an ended call jumps.
func (s *scenario) finish() {
	s.label(labelEnd)
	s.line(`</scenario>`)
}
