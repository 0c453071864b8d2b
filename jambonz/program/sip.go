package program

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
)

// requestTimeout is how long the peer has to answer a sip:request.
const requestTimeout = 10 * time.Second

// maxRequests of commands may await their responses in one call.
const maxRequests = 8

// alert never fails. Programs also use the verb to log a message, in any state of the call, so the trace has that too.
func (s *Session) alert(v *verb.Alert) {
	s.line.Note("alert", v.Message)
	err := errors.New("the message is too long for a header, or has several lines")
	if info := v.Info(); info != "" {
		err = s.line.Alert(info)
	}
	if err != nil {
		s.line.Note("alert", "no 180 is sent: "+err.Error())
	}
}

func (s *Session) sipRequest(ctx context.Context, v *verb.Request) ([]verb.Verb, error) {
	if err := s.line.Answer(); err != nil {
		return nil, err
	}
	s.flow.consume(v.ActionHook, object{"result": "failed", "err": "the call failed over before the response"})
	waiting, cancel := s.withTimeout(ctx, requestTimeout)
	defer cancel()
	status, err := s.line.Send(waiting, v)
	if err == nil {
		return s.client.actionHook(ctx, v.ActionHook, object{"result": "success", "sip_status": status})
	}
	if errors.Is(context.Cause(waiting), errTimeout) {
		err = errors.New("timeout: no response to the " + v.Method)
	}
	if ctx.Err() == nil {
		s.client.reportIfFailed(errors.New("sip:request: " + err.Error()))
	}
	return s.client.actionHook(ctx, v.ActionHook, object{"result": "failed", "err": err.Error()})
}

// requestCommand reads the sip_request of a call update, which has the verb's properties under other names.
func requestCommand(r struct {
	Method, Content string
	ContentType     string `json:"content_type"`
	Headers         object
}) (control.Command, error) {
	if r.Headers == nil {
		r.Headers = object{}
	}
	if r.ContentType != "" {
		r.Headers["Content-Type"] = r.ContentType
	}
	v, err := verb.Of("sip:request", object{"method": r.Method, "body": r.Content, "headers": r.Headers})
	return control.Command{Verb: control.Request, Verbs: []verb.Verb{v}}, err
}

// commandedRequest sends a request beside the running verb, and traces the response.
func (s *Session) commandedRequest(verbs []verb.Verb) error {
	if err := verb.Only(verbs, "in this command", "sip:request"); err != nil || len(verbs) != 1 {
		return invalid(errors.New("it needs one sip:request"))
	}
	if s.line.Call().Status != callinfo.Answered {
		return notNow("the call has not been answered")
	}
	if s.requests.Add(1) > maxRequests {
		s.requests.Add(-1)
		return notNow("too many SIP requests await their responses")
	}
	NoteIgnored(s.line.Note, "sip:request", verbs[0].Ignored)
	s.background(func() {
		defer s.requests.Add(-1)
		ctx, cancel := s.withTimeout(s.ctx, requestTimeout)
		defer cancel()
		if status, err := s.line.Send(ctx, verbs[0].Does.(*verb.Request)); err == nil {
			s.line.Note("sip:request", fmt.Sprint("response ", status))
		} else if s.ctx.Err() == nil {
			s.client.reportIfFailed(fmt.Errorf("sip:request: %w", err))
		}
	})
	return nil
}
