package video

import (
	"context"
	"fmt"
	"net/netip"
	"slices"

	"github.com/conclave-voice/conclave/testenv/load"
	"github.com/conclave-voice/conclave/testenv/load/rtc"
)

// The meeting page shows up to MaxTiles others, and has some spare slots.
const MaxTiles, slots = 9, 12

// Node is a Conclave node as a Server. A participant has an audio call, and one connection for video in both directions.
type Node struct {
	HTTP  netip.AddrPort
	Rooms []load.Room
}

func (n Node) join(ctx context.Context, p *participant) error {
	conn, err := p.open(n.HTTP.Addr())
	if err != nil {
		return err
	}
	if p.call, err = dial(ctx, n.HTTP); err != nil {
		return err
	}
	p.onLeave(p.call.hangUp)
	audio := rtc.Media{Kind: "audio", Formats: "0", Attributes: []string{"sendrecv", "rtpmap:0 PCMU/8000"}}
	answer, err := p.call.invite(ctx, n.Rooms[p.room], conn.Describe(audio))
	if err != nil {
		return err
	}
	if err := conn.Connect(ctx, answer); err != nil {
		return fmt.Errorf("connect audio: %w", err)
	}
	conn.Start(audioInterval, newVoice(conn, &p.crowd.counts))
	return p.call.setVideo(ctx, object{})
}

func (n Node) publish(ctx context.Context, p *participant) error {
	return n.connect(ctx, p, p.crowd.clips)
}

func (n Node) watch(ctx context.Context, p *participant) error {
	if p.camera != nil {
		return nil
	}
	return n.connect(ctx, p, nil)
}

func (n Node) connect(ctx context.Context, p *participant, clips []*Clip) error {
	if _, err := await(ctx, p.call, p.call.available); err != nil {
		return fmt.Errorf("wait until the room has video: %w", err)
	}
	conn, err := p.open(n.HTTP.Addr())
	if err != nil {
		return err
	}
	p.camera = newCamera(conn, clips)
	var layers []object
	for _, l := range p.camera.layers {
		layers = append(layers, object{"mid": "0", "rid": l.rid, "codec": "VP8", "height": l.clip.height, "bitrate": l.clip.bitrate})
	}
	media := append([]rtc.Media{p.camera.section()}, slices.Repeat([]rtc.Media{section("recvonly")}, slots)...)
	view := object{"tiles": MaxTiles, "height": p.crowd.clips[len(p.crowd.clips)-1].height}
	state := object{"serial": 1, "offer": conn.Describe(media...), "publish": []any{layers}, "view": view}
	if err := p.call.setVideo(ctx, state); err != nil {
		return err
	}
	answer, err := await(ctx, p.call, p.call.answers)
	if err != nil {
		return fmt.Errorf("wait for the video answer: %w", err)
	}
	return p.start(ctx, conn, answer, p.camera)
}
