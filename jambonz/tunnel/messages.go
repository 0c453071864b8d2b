package tunnel

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/store"
)

// An ack of the jambonz protocol names only its request, because there each call has a WebSocket of its own. So the msgid that a client
// sees begins with the call's id.
const separator = "/"

// addressed returns a call's message as the client gets it.
func addressed(text []byte, call store.CallID) ([]byte, error) {
	var m struct {
		ID string `json:"msgid"`
	}
	if err := json.Unmarshal(text, &m); err != nil {
		return nil, fmt.Errorf("read a message for the client: %w", err)
	}
	return withID(text, string(call)+separator+m.ID)
}

func withID(text []byte, id string) ([]byte, error) {
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(text, &fields); err != nil {
		return nil, err
	}
	fields["msgid"], _ = json.Marshal(id) // a string cannot fail
	return json.Marshal(fields)
}

// incoming is a client's message as its call gets it.
type incoming struct {
	call  store.CallID
	isAck bool
	text  []byte
}

func parseIncoming(text []byte) (incoming, error) {
	var m struct {
		Type    string       `json:"type"`
		ID      string       `json:"msgid"`
		Session store.CallID `json:"call_sid"`
		Target  store.CallID `json:"callSid"` // may be a call that the session has dialled
	}
	if json.Unmarshal(text, &m) != nil || m.Type != "ack" && m.Type != "command" {
		return incoming{}, fmt.Errorf("the message %.40q is neither an ack nor a command", text)
	}
	if m.Type == "command" {
		if m.Session+m.Target == "" {
			return incoming{}, errors.New("the command names no call; add the call_sid of its session:new")
		}
		return incoming{call: cmp.Or(m.Session, m.Target), text: text}, nil
	}
	call, id, found := strings.Cut(m.ID, separator)
	if !found {
		return incoming{}, fmt.Errorf("no request has the msgid %.64q; repeat that of the request", m.ID)
	}
	text, err := withID(text, id)
	return incoming{call: store.CallID(call), isAck: true, text: text}, err
}
