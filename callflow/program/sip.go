package program

import (
	"context"
	"errors"
	"time"

	"github.com/conclave-voice/conclave/callflow/verb"
)

// requestTimeout is how long the peer has to answer a sip:request.
const requestTimeout = 10 * time.Second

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
