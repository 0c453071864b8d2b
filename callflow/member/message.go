package member

import (
	"context"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Message is an instant message from one party of a bridge to the other. Its JSON is the format between nodes.
type Message struct {
	To   store.ParticipantID `json:"To"`
	Body signaling.Body      `json:"Body"`
}

// SendMessage delivers a message to a party at any node, and returns the status of its endpoint.
func (s *Service) SendMessage(ctx context.Context, to roster.Party, body signaling.Body) (status int) {
	m := Message{to.Participant, body}
	if to.Node == s.node.Place {
		return s.Message(ctx, m)
	}
	status, err := s.config.Foci.Message(ctx, to.Node, m)
	if err != nil {
		return 480
	}
	return status
}

// Message sends a MESSAGE in the dialog of a caller of this node.
func (s *Service) Message(ctx context.Context, m Message) (status int) {
	to := s.CallOf(m.To)
	if to == nil {
		return 480
	}
	dialog := to.Leg.Dialog()
	if dialog == nil { // it is failing over
		return 480
	}
	err := dialog.AwaitACK(ctx)
	if err == nil {
		status, err = dialog.Send(ctx, "MESSAGE", nil, m.Body.ContentType(), string(m.Body.Data))
	}
	if err != nil {
		return 480
	}
	return status
}
