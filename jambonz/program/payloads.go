package program

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"strings"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// withCallInfo adds the fields that every message has. data may have those of a dialled call.
func (cl *client) withCallInfo(data object) object {
	all := object{}
	if data["call_sid"] == nil {
		all = Facts(cl.line.Call())
	}
	if tag := cl.current().Tag; tag != nil {
		all["customerData"] = tag
	}
	maps.Copy(all, data)
	return all
}

// Facts returns the call info fields of the jambonz protocol.
func Facts(c callinfo.Call) map[string]any {
	from, to := numbersOf(c)
	status, phrase := responseOf(c)
	id := cmp.Or(c.Response.Get().SIPCallID, c.SIPCallID)
	o := object{
		"call_sid": c.Known, "account_sid": c.Account, "application_sid": c.Application, "direction": c.Direction + "bound",
		"from": from, "to": to, "caller_id": from, "caller_name": c.Name, "call_id": id, "sbc_callid": id,
		"call_status": statusOf(c), "sip_status": status, "sip_reason": phrase,
		"trace_id": strings.ReplaceAll(string(cmp.Or(c.ID, c.Known)), "-", ""), // as in package tracing
	}
	optional := map[string]string{"verstat": c.Verstat, "parent_call_sid": string(c.Parent), "originating_sip_ip": c.Payload.Get().Source}
	for name, value := range optional {
		if value != "" {
			o[name] = value
		}
	}
	return o
}

func speaksJambonz(c callinfo.Call) bool { return c.Payload.Get().Dialect == store.DialectJambonz }

func numbersOf(c callinfo.Call) (from, to string) {
	if speaksJambonz(c) {
		return cmp.Or(c.Payload.Get().From, c.From), cmp.Or(c.Payload.Get().To, c.To)
	}
	return c.From, c.To
}

// responseOf returns the latest SIP status of a call's INVITE, and its reason phrase.
func responseOf(c callinfo.Call) (status int, phrase string) {
	status = c.SIPStatus
	if c.Status == callinfo.Ringing && c.Response.Get().Status < 200 {
		status = c.Response.Get().Status
	}
	if status = cmp.Or(status, 100); status == c.Response.Get().Status {
		phrase = c.Response.Get().Phrase
	}
	return status, cmp.Or(phrase, signaling.Phrase(status))
}

func statusOf(c callinfo.Call) string {
	switch {
	case c.Status == callinfo.Answered:
		return "in-progress"
	case c.Status == callinfo.Ringing:
		return progressOf(c.Response.Get())
	case !c.AnsweredAt.IsZero():
		return "completed"
	case speaksJambonz(c) && c.Direction == "out":
		return cmp.Or(map[int]string{486: "busy", 600: "busy", 487: "no-answer"}[c.SIPStatus], "failed")
	case c.Cause == store.CauseBusy || c.Cause == store.CauseDeclined:
		return "busy"
	case c.Cause == store.CauseNoAnswer || c.Cause == store.CauseCancelled || c.Cause == store.CauseHangup,
		c.Cause == store.CauseProgram && c.SIPStatus == 487: // the API has ended it while it rang
		return "no-answer"
	}
	return "failed"
}

// progressOf returns the status of a call that is not answered yet.
func progressOf(r callinfo.Response) string {
	switch {
	case r.Status <= 100 || r.Status >= 200:
		return "trying"
	case r.Media:
		return "early-media"
	}
	return "ringing"
}

// sessionInfo returns the additional fields for a call that is new to the application.
func (cl *client) sessionInfo() object {
	cl.mu.Lock()
	variables, voice := cl.app.Variables, cl.state.Voice
	cl.mu.Unlock()
	language := cmp.Or(voice.Language, cl.line.Language(), "en")
	synthesizer := object{"vendor": "default", "language": language}
	if name, _ := voice.Name.(string); name != "" {
		synthesizer["voice"] = name
	}
	info := object{"defaults": object{"synthesizer": synthesizer, "recognizer": object{"vendor": "default", "language": language}}}
	if len(variables) > 0 {
		info["env_vars"] = variables
	}
	if c := cl.line.Call(); c.Direction == "in" {
		info["sip"] = sipMessage(c, cl.line.Invite())
	}
	return info
}

// sipMessage returns the INVITE as jambonz serializes it. Applications rely on some headers, which are made up if it lacks them.
func sipMessage(c callinfo.Call, invite callinfo.Invite) object {
	headers := map[string]string{}
	for _, h := range invite.Headers {
		if before, repeated := headers[h.Name]; repeated {
			h.Value = before + ", " + h.Value // RFC 3261 section 7.3.1
		}
		headers[h.Name] = h.Value
	}
	from, to := cmp.Or(c.Payload.Get().From, c.From), cmp.Or(c.Payload.Get().To, c.To)
	uriOf := func(user string) string { return fmt.Sprintf("sip:%s@unknown.invalid", url.PathEscape(user)) }
	for name, value := range map[string]string{"from": "<" + uriOf(from) + ">", "to": "<" + uriOf(to) + ">", "call-id": c.SIPCallID} {
		headers[name] = cmp.Or(headers[name], value)
	}
	message := object{
		"type": "request", "source": "network", "method": "INVITE", "version": "2.0", "uri": cmp.Or(invite.URI, uriOf(to)),
		"headers": headers, "body": invite.Body, "payload": []object{}, "callingNumber": from, "calledNumber": to,
	}
	if invite.Body != "" {
		message["payload"] = []object{{"type": "application/sdp", "content": invite.Body}}
	}
	if source := invite.Source; source.IsValid() {
		message["source_address"], message["source_port"], message["protocol"] = source.Addr().String(), source.Port(), invite.Transport
	}
	return message
}
