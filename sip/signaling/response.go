package signaling

import (
	"cmp"
	"hash/maphash"
	"strconv"

	"github.com/emiago/sipgo/sip"
)

// response answers a message that may lack anything but a Via. Header fields are
// repeated as they came; sipgo's NewResponseFromRequest would write them anew.
func (e *Endpoint) response(m *message, status int, reason, toTag string, extra ...Header) *sip.Response {
	res := sip.NewResponse(status, clean(cmp.Or(reason, Phrase(status))))
	for i, value := range m.list("via") {
		if v, err := parseVia(value); i == 0 && err == nil {
			value = string(appendAnnotated(nil, value, v, m.flow.remote()))
		}
		res.AppendHeader(sip.NewHeader("Via", value))
	}
	add := func(name, value string) {
		if value != "" {
			res.AppendHeader(sip.NewHeader(name, value))
		}
	}
	add("From", m.get("from"))
	to := m.get("to")
	if a, err := parseAddress(to); err == nil && a.param("tag") == "" && toTag != "" {
		to += ";tag=" + toTag
	}
	add("To", to)
	add("Call-ID", m.get("call-id"))
	add("CSeq", m.get("cseq"))
	if status == 100 {
		add("Timestamp", m.get("timestamp"))
	}
	if m.method == "INVITE" && status > 100 && status < 300 {
		for _, r := range m.all("record-route") {
			add("Record-Route", r)
		}
	}
	add("Server", e.config.UserAgent)
	for _, h := range extra {
		add(h.Name, clean(h.Value))
	}
	res.SetBody(nil)
	return res
}

// responseText is the encoded response to a valid request other than INVITE. It parses nothing again, and builds no sip.Response.
func (e *Endpoint) responseText(r *request, status int, extra []Header) []byte {
	b := make([]byte, 0, 512)
	line := func(parts ...string) {
		for _, p := range parts {
			b = append(b, p...)
		}
		b = append(b, "\r\n"...)
	}
	line("SIP/2.0 ", strconv.Itoa(status), " ", Phrase(status))
	for i, value := range r.list("via") {
		if i == 0 {
			b = appendAnnotated(append(b, "Via: "...), value, r.via, r.flow.remote())
			line()
		} else {
			line("Via: ", value)
		}
	}
	line("From: ", r.get("from"))
	if r.inDialog() {
		line("To: ", r.get("to"))
	} else {
		line("To: ", r.get("to"), ";tag=", e.statelessTag(r.message))
	}
	line("Call-ID: ", r.callID)
	line("CSeq: ", r.get("cseq"))
	if e.config.UserAgent != "" {
		line("Server: ", e.config.UserAgent)
	}
	for _, h := range extra {
		if h.Value != "" {
			line(h.Name, ": ", clean(h.Value))
		}
	}
	line("Content-Length: 0\r\n")
	return b
}

// setSDP puts a session description into a message.
func setSDP(m interface {
	AppendHeader(sip.Header)
	SetBody([]byte)
}, sdp []byte) {
	if len(sdp) == 0 {
		return
	}
	m.AppendHeader(sip.NewHeader("Content-Type", sdpType))
	m.SetBody(sdp)
}

// statelessTag is the same for each copy of a request (RFC 3261 section 8.2.7).
func (e *Endpoint) statelessTag(m *message) string { return strconv.FormatUint(m.hash(e.seed), 36) }

func (m *message) hash(seed maphash.Seed) uint64 {
	var h maphash.Hash
	h.SetSeed(seed)
	for _, key := range []string{"via", "from", "call-id", "cseq"} {
		h.WriteString(m.get(key))
		h.WriteByte(0)
	}
	return h.Sum64()
}

// refuse answers without a transaction. An ACK is never answered, nor a message
// without a Via that can be read.
func (e *Endpoint) refuse(m *message, bad *refusal) {
	e.stats.dropped("refused")
	vias := m.list("via")
	if m.method == "ACK" || len(vias) == 0 {
		return
	}
	res := e.response(m, bad.status, bad.reason, e.statelessTag(m), bad.extra...)
	e.stats.answered(m.method, bad.status)
	if err := m.flow.WriteMsg(res); err != nil {
		e.logger.Debug("sending a rejection failed", "status", bad.status, "to", m.flow.remote(), "error", err)
	}
}
