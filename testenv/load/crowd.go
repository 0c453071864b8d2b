package load

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
)

// Crowd are callers on a node. Three goroutines serve them, which [Crowd.Close] stops and
// waits for: two for the audio, one for the signalling.
type Crowd struct {
	options    Options
	seats      []*seat
	attendance *attendance
	audio      *audio
	phone      *phone

	parts errgroup.Group
	stop  context.CancelFunc
	close func() error
}

// Open prepares the callers of o. ffmpeg encodes their audio.
func Open(ctx context.Context, o Options) (*Crowd, error) {
	o, err := o.check()
	if err != nil {
		return nil, err
	}
	seats, err := makeSeats(ctx, o)
	if err != nil {
		return nil, err
	}
	if o.Dir, err = os.MkdirTemp(o.Dir, "conclave-load-heard-"); err != nil {
		return nil, fmt.Errorf("create a directory for received audio: %w", err)
	}
	c := &Crowd{options: o, seats: seats, attendance: newAttendance(o)}
	if c.audio, err = openAudio(o); err == nil {
		if c.phone, err = openPhone(o, c.audio, c.attendance); err != nil {
			c.audio.close()
		}
	}
	if err != nil {
		os.RemoveAll(o.Dir)
		return nil, err
	}
	ctx, c.stop = context.WithCancel(context.WithoutCancel(ctx))
	c.parts.Go(func() error { return c.audio.receive(ctx) })
	c.parts.Go(func() error { return c.audio.send(ctx) })
	c.parts.Go(func() error { return c.phone.run(ctx) })
	c.close = sync.OnceValue(c.shut)
	return c, nil
}

// Close stops the crowd's goroutines, and deletes the listeners' audio.
func (c *Crowd) Close() error { return c.close() }

func (c *Crowd) shut() error {
	c.stop()
	c.audio.close() // wakes the reader
	c.phone.close()
	return errors.Join(c.parts.Wait(), os.RemoveAll(c.options.Dir))
}

// Calls returns the calls' outcomes so far.
func (c *Crowd) Calls() Calls { return c.phone.outcomes() }

// Cut returns the measurements since the last Cut, or the first call.
func (c *Crowd) Cut() Window { return c.audio.cut() }

// Enter dials all callers at the configured rate, and returns when all have joined and must hear their rooms. Refusals are no error; see
// Calls.
func (c *Crowd) Enter(ctx context.Context) error {
	if err := c.dial(ctx); err != nil {
		return err
	}
	if err := c.settled(ctx); err != nil {
		return err
	}
	if err := c.joined(ctx); err != nil {
		return err
	}
	return Sleep(ctx, c.options.Settle)
}

func (c *Crowd) dial(ctx context.Context) error {
	if c.options.Fill > 0 {
		return c.fill(ctx)
	}
	return atPace(ctx, c.seats, c.options.Rate, c.phone.dial)
}

// Leave hangs up all calls and waits for the responses.
func (c *Crowd) Leave(ctx context.Context) error { return c.hangUp(ctx, c.seats) }

func (c *Crowd) hangUp(ctx context.Context, seats []*seat) error {
	rate := c.options.Rate
	if c.options.Fill > 0 {
		rate = fillLeaveRate
	}
	if err := atPace(ctx, seats, rate, c.phone.hangUp); err != nil {
		return err
	}
	return c.settled(ctx)
}

// atPace calls do for each seat, rate times a second.
func atPace(ctx context.Context, seats []*seat, rate float64, do func(*seat)) error {
	pace := time.NewTicker(time.Duration(float64(time.Second) / rate))
	defer pace.Stop()
	for _, s := range seats {
		select {
		case <-pace.C:
			do(s)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// settled waits until no request waits for its response: [maxTries] bounds that.
func (c *Crowd) settled(ctx context.Context) error {
	for c.phone.pending() > 0 {
		if err := Sleep(ctx, 50*time.Millisecond); err != nil {
			return err
		}
		c.phone.repeat(time.Now())
	}
	return nil
}

// joined waits until all answered callers have joined. Any others count as failed.
func (c *Crowd) joined(ctx context.Context) error {
	if c.options.Joined == nil {
		return nil
	}
	deadline := time.Now().Add(30 * time.Second)
	for {
		n, err := c.options.Joined(ctx)
		if err != nil {
			return err
		}
		up := c.Calls().Up
		if n >= up {
			return nil
		}
		if time.Now().After(deadline) {
			c.phone.outside(up-n, up)
			return nil
		}
		if err := Sleep(ctx, 200*time.Millisecond); err != nil {
			return err
		}
	}
}
