package janus

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"time"
)

// VideoRoom is a running Janus with rooms for VP8. Its own methods are safe for concurrent use.
type VideoRoom struct {
	*Bridge
	// Host is the address of its media. Janus gathers no loopback candidates, so it is another one of this machine.
	Host netip.Addr
}

// videoSettings make Janus an ICE-lite server like a node. One event loop needs less memory than a thread for each connection.
const videoSettings = `general: { session_timeout = 0; debug_level = 3; interface = "%[1]s"; event_loops = 1 }
nat: { ice_lite = true; ice_enforce_list = "%[1]s" }
transports: { disable = "libjanus_mqtt.so,libjanus_nanomsg.so,libjanus_pfunix.so,libjanus_rabbitmq.so,libjanus_websockets.so" }
`

// StartVideoRoom is Start with so many rooms, numbered from 0.
func StartVideoRoom(ctx context.Context, cpu int, port uint16, rooms int) (*VideoRoom, error) {
	host, err := ownAddress()
	if err != nil {
		return nil, fmt.Errorf("find an address for Janus: %w", err)
	}
	list := "general: { }\n"
	for room := range rooms {
		list += fmt.Sprintf("room-%d: { publishers = 100; videocodec = \"vp8\"; transport_wide_cc_ext = true }\n", room+1)
	}
	b, err := launch(ctx, cpu, port, map[string]string{"janus.jcfg": fmt.Sprintf(videoSettings, host), "janus.plugin.videoroom.jcfg": list})
	if err != nil {
		return nil, err
	}
	return &VideoRoom{b, host}, nil
}

func ownAddress() (netip.Addr, error) {
	interfaces, err := net.Interfaces()
	for _, i := range interfaces {
		addresses, _ := i.Addrs()
		for _, a := range addresses {
			if p, _ := netip.ParsePrefix(a.String()); p.Addr().Is4() && i.Flags&(net.FlagRunning|net.FlagLoopback) == net.FlagRunning {
				return p.Addr(), nil
			}
		}
	}
	return netip.Addr{}, errors.Join(err, errors.New("no interface but loopback is up and has an IPv4 address"))
}

// Publish adds a feed, whose id is above 0, and returns the SDP answer.
func (v *VideoRoom) Publish(ctx context.Context, room, feed int, offer string) (string, error) {
	body := object{"request": "joinandconfigure", "ptype": "publisher", "room": room + 1, "id": feed}
	_, answer, err := v.negotiate(ctx, object{"janus": "message", "body": body, "jsep": object{"type": "offer", "sdp": offer}})
	if err != nil {
		return "", fmt.Errorf("publish in room %d of Janus: %w", room, err)
	}
	return answer, nil
}

// Subscribe watches feeds over one connection, and returns Janus's offer. The answer has a media section for each feed.
func (v *VideoRoom) Subscribe(ctx context.Context, room int, feeds []int, answer string) (offer string, leave func(), _ error) {
	var streams []object
	for _, feed := range feeds {
		streams = append(streams, object{"feed": feed})
	}
	body := object{"request": "join", "ptype": "subscriber", "room": room + 1, "streams": streams}
	handle, offer, err := v.negotiate(ctx, object{"janus": "message", "body": body})
	if err == nil {
		jsep := object{"type": "answer", "sdp": answer}
		_, err = v.post(ctx, handle, object{"janus": "message", "body": object{"request": "start"}, "jsep": jsep})
	}
	if err != nil {
		return "", nil, fmt.Errorf("subscribe in room %d of Janus: %w", room, err)
	}
	return offer, func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		_, _ = v.post(ctx, handle, object{"janus": "detach"}) // Stop ends it anyway
	}, nil
}

// negotiate sends a message in a new session, so that it reads nobody else's events, and waits for Janus's SDP.
func (v *VideoRoom) negotiate(ctx context.Context, message object) (handle, sdp string, _ error) {
	session, err := v.make(ctx, v.api, object{"janus": "create"})
	if err != nil {
		return "", "", err
	}
	if handle, err = v.make(ctx, session, object{"janus": "attach", "plugin": "janus.plugin.videoroom"}); err != nil {
		return "", "", err
	}
	event, err := v.post(ctx, handle, message)
	for err == nil && event.JSEP.SDP == "" {
		event, err = v.ask(ctx, http.MethodGet, session, nil)
	}
	return handle, event.JSEP.SDP, err
}
