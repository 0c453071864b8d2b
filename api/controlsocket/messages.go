package controlsocket

import (
	"bytes"
	"encoding/json"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/internal/problem"
)

// The commands that are no REST operations, and the types of messages that are no events.
const (
	commandSubscribe   = "subscribe"
	commandUnsubscribe = "unsubscribe"

	typeResponse  = "response"
	typeHeartbeat = "heartbeat"
)

const (
	maxMessage   = 64 << 10 // bytes from a client
	maxRequestID = 255      // bytes
)

// Command is a message from a client.
type Command struct {
	RequestID      string          `json:"requestId" minLength:"1" maxLength:"255" doc:"Chosen by the client, and repeated in the response"`
	Command        string          `json:"command" doc:"The id of a REST operation, subscribe or unsubscribe"`
	Params         map[string]any  `json:"params,omitempty" doc:"The operation's path and query parameters"`
	Body           json.RawMessage `json:"body,omitempty" doc:"The operation's request body"`
	IdempotencyKey string          `json:"idempotencyKey,omitempty" doc:"The header Idempotency-Key of the operation"`
}

// Response answers one Command.
type Response struct {
	Type      string          `json:"type" enum:"response"`
	RequestID string          `json:"requestId" doc:"Empty if the command had none that could be read"`
	Status    int             `json:"status" doc:"The HTTP status of the operation"`
	Body      json.RawMessage `json:"body,omitempty" doc:"The operation's response body. From status 400 on, problem details (RFC 9457)"`
}

// Heartbeat lets a client detect a dead node. Browsers hide WebSocket pings from their pages.
type Heartbeat struct {
	Type     string  `json:"type" enum:"heartbeat"`
	Interval float64 `json:"intervalSeconds" doc:"Time until the next heartbeat"`
}

// parseCommand returns the request id even with an error, if it can be read.
func parseCommand(text []byte) (Command, *huma.ErrorModel) {
	var c Command
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	decoder.UseNumber()
	err := decoder.Decode(&c)
	switch {
	case len(c.RequestID) > maxRequestID:
		return Command{}, problem.New(http.StatusBadRequest, "requestId has %d bytes; the limit is %d", len(c.RequestID), maxRequestID)
	case err != nil:
		return c, problem.New(http.StatusBadRequest, "invalid command: %s; send one JSON object, as described in asyncapi.json",
			problem.Truncate(err.Error(), 200))
	case len(bytes.TrimSpace(text[decoder.InputOffset():])) > 0:
		return c, problem.New(http.StatusBadRequest, "text follows the command; send each command as a message of its own")
	case c.RequestID == "":
		return c, problem.New(http.StatusBadRequest, "the command has no requestId; choose any text that identifies its response")
	}
	if string(c.Body) == "null" {
		c.Body = nil
	}
	return c, nil
}

func (r Response) encode() []byte {
	r.Type = typeResponse
	text, err := json.Marshal(r)
	if err != nil {
		return refusal(r.RequestID, problem.New(http.StatusNotAcceptable, "the operation's response is not JSON; request it by REST")).encode()
	}
	return text
}

func refusal(requestID string, p *huma.ErrorModel) Response {
	body, _ := json.Marshal(p) // it has only texts and a number
	return Response{RequestID: requestID, Status: p.Status, Body: body}
}
