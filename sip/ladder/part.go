package ladder

import (
	"encoding/json"

	"github.com/conclave-voice/conclave/store"
)

// Step is the name of steps that hold messages.
const Step = "sip"

// part is some messages of a call, as one node has seen them. It is kept as JSON: a later version of the
// program reads what an earlier one has written.
type part struct {
	Node     string    `json:"node"`
	Peers    []Peer    `json:"peers"`
	Messages []Message `json:"messages"`
	Omitted  int       `json:"omitted,omitempty"` // that came before the last ones
}

func (p part) encode() string {
	text, err := json.Marshal(p)
	if err != nil {
		return ""
	}
	return string(text)
}

// Seen is a message with both of its ends.
type Seen struct {
	Message
	Node string // that has seen it
	With Peer
}

// Split parts the steps of a call from its messages. omitted is how many of these were not kept.
func Split(steps []store.CallStep) (rest []store.CallStep, messages []Seen, omitted int) {
	for _, s := range steps {
		if s.Step != Step {
			rest = append(rest, s)
			continue
		}
		var p part
		if json.Unmarshal([]byte(s.Detail), &p) != nil {
			continue
		}
		omitted += p.Omitted
		for _, m := range p.Messages {
			if m.Peer >= 0 && m.Peer < len(p.Peers) {
				messages = append(messages, Seen{Message: m, Node: p.Node, With: p.Peers[m.Peer]})
			}
		}
	}
	return rest, messages, omitted
}
