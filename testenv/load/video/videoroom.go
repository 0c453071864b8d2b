package video

import (
	"context"
	"slices"

	"github.com/conclave-voice/conclave/testenv/load/janus"
	"github.com/conclave-voice/conclave/testenv/load/rtc"
)

// VideoRoom is Janus as a Server. A participant has a connection for its camera, another for all that it watches, and no audio.
type VideoRoom struct{ *janus.VideoRoom }

func (VideoRoom) join(context.Context, *participant) error { return nil }

func (v VideoRoom) publish(ctx context.Context, p *participant) error {
	conn, err := p.open(v.Host)
	if err != nil {
		return err
	}
	p.camera = newCamera(conn, p.crowd.clips)
	answer, err := v.Publish(ctx, p.room, p.id, conn.Describe(p.camera.section()))
	if err != nil {
		return err
	}
	return p.start(ctx, conn, answer, p.camera)
}

func (v VideoRoom) watch(ctx context.Context, p *participant) error {
	conn, err := p.open(v.Host)
	if err != nil {
		return err
	}
	var feeds []int
	for _, other := range p.crowd.participants {
		if other.room == p.room && other != p {
			feeds = append(feeds, other.id)
		}
	}
	offer, leave, err := v.Subscribe(ctx, p.room, feeds, conn.Describe(slices.Repeat([]rtc.Media{section("recvonly")}, len(feeds))...))
	if err != nil {
		return err
	}
	p.onLeave(leave)
	return p.start(ctx, conn, offer, newCamera(conn, nil))
}
