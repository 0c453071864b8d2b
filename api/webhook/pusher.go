package webhook

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/store"
)

// Pusher sends requests to push gateways. Only the operator chooses their URLs, so they may be in private networks.
type Pusher struct {
	client *http.Client
	clock  clockwork.Clock
}

// NewPusher returns a pusher that must be closed.
func NewPusher(clock clockwork.Clock) Pusher {
	return Pusher{newClient(Reach{Private: true}, atOnce), clock}
}

// Post returns the status of the gateway's response.
func (p Pusher) Post(ctx context.Context, to store.PushGateway, kind store.EventType, data any) (int, error) {
	text, err := json.Marshal(data)
	if err != nil {
		return 0, fmt.Errorf("encode the push: %w", err)
	}
	now := p.clock.Now().UTC()
	return payload{store.NewEventID(), kind, now, text}.post(ctx, p.client, to.URL, []string{to.Secret}, now)
}

// Close closes the idle connections.
func (p Pusher) Close() { p.client.CloseIdleConnections() }
