package janus

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
)

type object = map[string]any

// answer has the fields that we use of Janus's responses and events.
type answer struct {
	Data       struct{ ID uint64 }
	JSEP       struct{ SDP string }
	Error      struct{ Reason string }
	PluginData struct {
		Data struct {
			Error string
			RTP   struct{ Port uint16 }
		}
	}
}

// Join puts a caller with PCMU into a room, and returns the port that it is to send to. One goroutine may call it.
func (b *Bridge) Join(ctx context.Context, room int, caller netip.AddrPort) (port uint16, err error) {
	if port, err = b.join(ctx, room+1, caller); err != nil { // room 0 is none
		return 0, fmt.Errorf("join room %d of Janus: %w", room, err)
	}
	return port, nil
}

func (b *Bridge) join(ctx context.Context, room int, caller netip.AddrPort) (uint16, error) {
	handle, err := b.make(ctx, b.session, object{"janus": "attach", "plugin": "janus.plugin.audiobridge"})
	if err != nil {
		return 0, err
	}
	if !b.rooms[room] {
		b.rooms[room] = true
		create := object{"request": "create", "room": room, "sampling_rate": 8000, "allow_rtp_participants": true}
		if _, err := b.post(ctx, handle, object{"janus": "message", "body": create}); err != nil {
			return 0, err
		}
	}
	join := object{"request": "join", "room": room, "codec": "pcmu", "rtp": object{"ip": caller.Addr(), "port": caller.Port(), "payload_type": 0}}
	event, err := b.post(ctx, handle, object{"janus": "message", "body": join})
	for err == nil && event.PluginData.Data.RTP.Port == 0 { // the others in the room are told, too
		event, err = b.ask(ctx, http.MethodGet, b.session, nil)
	}
	return event.PluginData.Data.RTP.Port, err
}

// make makes a session or a handle, and returns its URL.
func (b *Bridge) make(ctx context.Context, url string, request object) (string, error) {
	a, err := b.post(ctx, url, request)
	return fmt.Sprintf("%s/%d", url, a.Data.ID), err
}

func (b *Bridge) post(ctx context.Context, url string, request object) (answer, error) {
	request["transaction"] = "load"
	body, err := json.Marshal(request)
	if err != nil {
		return answer{}, err
	}
	return b.ask(ctx, http.MethodPost, url, body)
}

func (b *Bridge) ask(ctx context.Context, method, url string, body []byte) (a answer, err error) {
	req, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return a, err
	}
	res, err := b.client.Do(req)
	if err != nil {
		return a, err
	}
	defer res.Body.Close()
	if err := json.NewDecoder(res.Body).Decode(&a); err != nil {
		return a, err
	}
	if why := a.Error.Reason + a.PluginData.Data.Error; why != "" {
		return a, fmt.Errorf("it refuses: %s", why)
	}
	return a, nil
}
