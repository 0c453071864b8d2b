package radius

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"golang.org/x/sync/errgroup"
	wire "layeh.com/radius"
	"layeh.com/radius/rfc2866"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/store/journal/wal"
)

// Client sends authorization and accounting requests to the configured servers. Create one with Open, call Run, and Close it
// afterwards. Its methods are safe for concurrent use.
type Client struct {
	config         Config
	authentication pool
	accounting     pool
	delivery       *delivery // nil: no accounting
	clock          clockwork.Clock
	logger         hclog.Logger
}

// Open opens the source ports and the accounting queue, including records left by an earlier run. Only one process at a time may
// use the queue. It returns ErrConfig or a system error; a server that is down is not an error.
func Open(c Config, clock clockwork.Clock, logger hclog.Logger) (*Client, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	client := &Client{config: c.complete(), clock: clock, logger: logger}
	if err := client.open(); err != nil {
		return nil, errors.Join(err, client.Close())
	}
	return client, nil
}

func (c *Client) open() (err error) {
	if c.authentication, err = newPool(c.config.Authentication, c.config, c.clock, c.logger); err != nil {
		return err
	}
	if c.accounting, err = newPool(c.config.Accounting, c.config, c.clock, c.logger); err != nil || c.accounting == nil {
		return err
	}
	c.delivery, err = newDelivery(c.config, c.accounting, c.clock, c.logger)
	return err
}

// Close releases the ports and the queue. Unacknowledged records stay on disk.
func (c *Client) Close() error {
	err := errors.Join(c.authentication.close(), c.accounting.close())
	if c.delivery != nil {
		err = errors.Join(err, c.delivery.log.Close())
	}
	return err
}

// Run receives responses and delivers records until ctx is done, and then gives requests in flight 2 s to finish. No request gets a
// response unless Run is running. Stop it after the calls have ended.
func (c *Client) Run(ctx context.Context) error {
	listening, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	parts, listening := errgroup.WithContext(listening)
	back := func() {
		if c.delivery != nil {
			pacing.Wake(c.delivery.back)
		}
	}
	for _, s := range slices.Concat(c.authentication, c.accounting) {
		for _, p := range s.ports {
			parts.Go(func() error { return p.run(listening) })
		}
		parts.Go(func() error { s.watch(listening, back); return nil })
	}
	parts.Go(func() error {
		defer stop()
		if c.delivery != nil {
			c.delivery.run(ctx, listening)
			return nil
		}
		select {
		case <-ctx.Done():
		case <-listening.Done():
		}
		return nil
	})
	return parts.Wait()
}

// Authorize asks whether a caller may proceed, or a stay may begin, and for how long. It returns ErrRefused (a *Refusal with the
// reason), ErrNoAnswer, ErrAnswer, or wal.ErrFull if the queue may have no room for the stay's Stop record. It waits until ctx is
// done or every server has timed out ([Config].Sends).
func (c *Client) Authorize(ctx context.Context, r Request) (Grant, error) {
	grant, err := c.authorize(ctx, r)
	if err != nil {
		return Grant{}, fmt.Errorf("authorize by RADIUS: %w", err)
	}
	return grant, nil
}

func (c *Client) authorize(ctx context.Context, r Request) (Grant, error) {
	if len(c.authentication) == 0 {
		return Grant{}, fmt.Errorf("%w: no server for authentication", ErrConfig)
	}
	if c.delivery != nil {
		if u := c.delivery.log.Usage(); u.Bytes > u.Max/4*3 {
			return Grant{}, fmt.Errorf("%w: queued accounting records use %d of %d bytes", wal.ErrFull, u.Bytes, u.Max)
		}
	}
	answer, err := c.authentication.ask(ctx, func(secret Secret) (*wire.Packet, error) {
		return c.config.accessRequest(r, c.clock.Now(), secret)
	})
	if err != nil {
		return Grant{}, err
	}
	return grantOf(answer)
}

// Start queues an accounting Start record. Like Update and Stop, it returns once the record is on disk. After a disk error or
// wal.ErrFull, the record is not sent. Without an accounting server, all three do nothing.
func (c *Client) Start(s Session) error {
	return c.enqueue(rfc2866.AcctStatusType_Value_Start, s)
}

// Update queues an Interim-Update record; see Start.
func (c *Client) Update(s Session) error {
	return c.enqueue(rfc2866.AcctStatusType_Value_InterimUpdate, s)
}

// Stop queues a Stop record; see Start.
func (c *Client) Stop(s Session) error {
	return c.enqueue(rfc2866.AcctStatusType_Value_Stop, s)
}

func (c *Client) enqueue(status rfc2866.AcctStatusType, s Session) error {
	if c.delivery == nil {
		return nil
	}
	at := s.Stay.EndedAt
	if status == rfc2866.AcctStatusType_Value_Start {
		at = s.Stay.StartedAt
	}
	if at.IsZero() {
		at = c.clock.Now()
	}
	if err := c.delivery.put(newRecord(status, at, s), status == rfc2866.AcctStatusType_Value_Stop); err != nil {
		return fmt.Errorf("send the RADIUS accounting %v of stay %s: %w", status, s.Stay.ID, err)
	}
	return nil
}

// Stats holds the client's counters.
type Stats struct {
	wal.Usage           // of the records that wait
	Acknowledged uint64 // records that a server has acknowledged since the start
	Repeated     uint64 // failed attempts, which are retried
	Unwanted     uint64 // records moved to unwanted.jsonl since the start
	Resting      int    // servers that are marked down
}

// Stats returns the current counters.
func (c *Client) Stats() (s Stats) {
	if d := c.delivery; d != nil {
		s = Stats{Usage: d.log.Usage(), Acknowledged: d.acknowledged.Load(), Repeated: d.repeated.Load(), Unwanted: d.unwanted.Load()}
	}
	for _, list := range []pool{c.authentication, c.accounting} {
		for _, server := range list {
			if server.resting() {
				s.Resting++
			}
		}
	}
	return s
}

// Scrub removes acknowledged records from the disk.
func (c *Client) Scrub() error {
	if c.delivery == nil {
		return nil
	}
	return c.delivery.log.Scrub()
}
