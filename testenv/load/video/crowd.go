package video

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/testenv/load/rtc"
)

const (
	stepTimeout   = 30 * time.Second
	parallelJoins = 4
)

// Server is the signalling of a Node or a VideoRoom.
type Server interface {
	join(context.Context, *participant) error
	publish(context.Context, *participant) error
	watch(context.Context, *participant) error
}

// Crowd is the participants of a run. One goroutine may use it.
type Crowd struct {
	server       Server
	clips        []*Clip
	known        catalogue
	participants []*participant
	counts       counter
}

// Join fills rooms with participants who have no video yet. The clips are the layers of each camera, the smallest first. Call Leave.
func Join(ctx context.Context, s Server, rooms, roomSize int, clips []*Clip) (*Crowd, error) {
	c := &Crowd{server: s, clips: clips, known: newCatalogue(clips)}
	for i := range rooms * roomSize {
		c.participants = append(c.participants, &participant{crowd: c, id: i + 1, room: i / roomSize})
	}
	if err := c.each(ctx, s.join); err != nil {
		c.Leave()
		return nil, err
	}
	return c, nil
}

// StartVideo has everybody send a camera, and watch the others of the room.
func (c *Crowd) StartVideo(ctx context.Context) error {
	if err := c.each(ctx, c.server.publish); err != nil {
		return err
	}
	return c.each(ctx, c.server.watch)
}

func (c *Crowd) each(ctx context.Context, step func(context.Context, *participant) error) error {
	steps, ctx := errgroup.WithContext(ctx)
	steps.SetLimit(parallelJoins)
	for _, p := range c.participants {
		steps.Go(func() error {
			ctx, cancel := context.WithTimeout(ctx, stepTimeout)
			defer cancel()
			if err := step(ctx, p); err != nil {
				return fmt.Errorf("participant %d: %w", p.id, err)
			}
			return nil
		})
	}
	return steps.Wait()
}

// Shrink empties all rooms but the first.
func (c *Crowd) Shrink() {
	c.participants = slices.DeleteFunc(c.participants, func(p *participant) bool {
		if p.room > 0 {
			p.leave()
		}
		return p.room > 0
	})
}

// Observe measures the participants' reception for span, or until ctx is done.
func (c *Crowd) Observe(ctx context.Context, span time.Duration) (Tally, error) {
	c.counts.take()
	select {
	case <-ctx.Done():
	case <-time.After(span):
	}
	return c.counts.take(), ctx.Err()
}

// FirstPicture lets a newcomer into a room, and returns the time from its first request until it has a whole key frame.
func (c *Crowd) FirstPicture(ctx context.Context, room int) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	p, began := &participant{crowd: c, room: room, pictures: make(chan time.Time, 1)}, time.Now()
	defer p.leave()
	err := c.server.join(ctx, p)
	if err == nil {
		err = c.server.watch(ctx, p)
	}
	if err != nil {
		return 0, fmt.Errorf("join a running meeting: %w", err)
	}
	select {
	case arrived := <-p.pictures:
		return arrived.Sub(began), nil
	case <-ctx.Done():
		return 0, fmt.Errorf("wait for the first picture: %w", ctx.Err())
	}
}

// Leave ends all calls and connections.
func (c *Crowd) Leave() {
	for _, p := range c.participants {
		p.leave()
	}
}

type participant struct {
	crowd    *Crowd
	id, room int
	call     *call // only at a Node
	camera   *camera
	pictures chan time.Time // only of a newcomer
	cleanups []func()
}

func (p *participant) open(host netip.Addr) (*rtc.Conn, error) {
	conn, err := rtc.Open(host)
	if err == nil {
		p.onLeave(conn.Close)
	}
	return conn, err
}

// start runs a video connection to the server whose SDP is given.
func (p *participant) start(ctx context.Context, conn *rtc.Conn, sdp string, c *camera) error {
	v := newViewer(conn, p.crowd.known, &p.crowd.counts, p.pictures)
	if err := conn.Connect(ctx, sdp); err != nil {
		return fmt.Errorf("connect video: %w", err)
	}
	conn.Start(frameInterval, endpoint{c, v})
	return nil
}

func (p *participant) onLeave(f func()) { p.cleanups = append(p.cleanups, f) }

func (p *participant) leave() {
	for _, f := range slices.Backward(p.cleanups) {
		f()
	}
}
