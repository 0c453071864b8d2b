package signaling

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/emiago/sipgo/sip"
)

// ProtocolQ850 is the Reason.Protocol of the telephone network's cause values.
const ProtocolQ850 = "Q.850"

// Reason goes into the Reason header field of our BYE or CANCEL (RFC 3326). The zero value sends none. Its field names are the
// format between nodes.
type Reason struct {
	Protocol string `json:"Protocol"` // "SIP" or ProtocolQ850
	Cause    int    `json:"Cause"`
	Text     string `json:"Text"`
	// Status is the final response if Dialog.Hangup refuses the call. It is needed only with ProtocolQ850.
	Status int `json:"Status"`
	// Outage is a parameter of our own, for a BYE to another node: how long the call had been without audio.
	Outage time.Duration `json:"-"`
}

// ReasonFor returns the Reason for a Q.850 cause or, if that is 0, for a SIP status.
func ReasonFor(status int, q850 uint8, text string) Reason {
	if q850 == 0 {
		return Reason{Protocol: "SIP", Cause: status, Text: text}
	}
	return Reason{Protocol: ProtocolQ850, Cause: int(q850), Text: text, Status: status}
}

// Cancellation is a cause for the context of Endpoint.Dial, which gives the CANCEL a Reason.
type Cancellation struct {
	Reason Reason
	// KeepsAnswer lets Dial succeed if an answer crosses the CANCEL. Otherwise that gets a BYE.
	KeepsAnswer bool
}

func (Cancellation) Error() string { return context.Canceled.Error() }
func (Cancellation) Unwrap() error { return context.Canceled }

// reasonToCancel returns the Reason for the CANCEL of an INVITE whose context has ended, or for the BYE if its answer has crossed that.
func reasonToCancel(ctx context.Context) []Header {
	why, _ := errors.AsType[Cancellation](context.Cause(ctx))
	return why.Reason.header()
}

// cancelFor returns the CANCEL of an INVITE whose context has ended.
func cancelFor(ctx context.Context, invite *sip.Request) *sip.Request {
	req := cancelOf(invite)
	for _, h := range reasonToCancel(ctx) {
		req.AppendHeader(sip.NewHeader(h.Name, clean(h.Value)))
	}
	return req
}

func (r Reason) header() []Header {
	if r.Protocol == "" {
		return nil
	}
	v := fmt.Sprintf("%s;cause=%d", r.Protocol, r.Cause)
	if r.Text != "" {
		v += ";text=" + quote(r.Text)
	}
	if r.Outage > 0 {
		v += outageParam + strconv.FormatInt(r.Outage.Milliseconds(), 10)
	}
	return []Header{{"Reason", v}}
}

// rejection returns the final response for a call that is hung up before its answer. A response may carry only a Q.850 reason
// (RFC 6432).
func (r Reason) rejection() (status int, headers []Header) {
	status = r.Cause
	if r.Protocol != "SIP" {
		status, headers = r.Status, r.header()
	}
	if status < 300 || status > 699 {
		status = 403
	}
	return status, headers
}

// reasonOf returns all Reason values of a message, separated by commas.
func reasonOf(m *message) string { return strings.Join(m.all("reason"), ", ") }

// q850In returns the Q.850 cause in a list of Reason values, or 0 if it has no valid one.
func q850In(reasons string) uint8 {
	for _, value := range split(reasons, ',') {
		protocol, rest, _ := strings.Cut(value, ";")
		if !strings.EqualFold(strings.TrimSpace(protocol), ProtocolQ850) {
			continue
		}
		for _, p := range split(rest, ';') {
			name, digits, _ := strings.Cut(p, "=")
			if cause, err := strconv.ParseUint(strings.TrimSpace(digits), 10, 7); err == nil && strings.EqualFold(strings.TrimSpace(name), "cause") {
				return uint8(cause)
			}
		}
	}
	return 0
}

// Q850 returns the Q.850 cause of the peer's BYE or CANCEL, or 0.
func (e End) Q850() uint8 { return q850In(e.Reason) }

const outageParam = ";outage-ms="

// Outage returns Reason.Outage of another node's BYE.
func (e End) Outage() time.Duration {
	_, digits, _ := strings.Cut(e.Reason, outageParam)
	ms, _ := strconv.ParseUint(digits, 10, 32) // 0 without the parameter
	return time.Duration(ms) * time.Millisecond
}
