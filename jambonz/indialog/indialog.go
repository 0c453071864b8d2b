package indialog

import (
	"context"
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/sip/signaling"
)

// Alert sends a 180 with Alert-Info. It does not wait.
func Alert(c *call.Call, info string) error { return c.Leg.Dialog().Alert(info) }

// Send sends a request in an answered call, and returns the status of the response. Any goroutine may call it.
func Send(ctx context.Context, c *call.Call, r *verb.Request) (status int, err error) {
	var headers []signaling.Header
	contentType := "text/plain"
	for name, value := range r.AllowedHeaders {
		if strings.EqualFold(name, "Content-Type") {
			contentType = value
		} else {
			headers = append(headers, signaling.Header{Name: name, Value: value})
		}
	}
	body := r.Body
	if body != "" {
		body += "\n" // as jambonz does; programs leave the last line of a DTMF relay open
	}
	dialog := c.Leg.Dialog()
	if err = dialog.AwaitACK(ctx); err == nil {
		status, err = dialog.Send(ctx, r.Method, headers, contentType, body)
	}
	if err != nil {
		return 0, fmt.Errorf("send %s: %w", r.Method, err)
	}
	return status, nil
}
