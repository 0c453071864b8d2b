package sqlstore

import (
	"context"
	"database/sql/driver"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/stdlib"
	"golang.org/x/sync/semaphore"

	"github.com/conclave-voice/conclave/internal/fanout"
)

// hosts connects to one of a URL's hosts, and moves to the next when connecting fails. pgx tries them all too, but always from the first,
// so a host that drops packets would use up every caller's timeout.
type hosts struct {
	from []driver.Connector // each tries all hosts, and begins with another
	at   atomic.Uint32      // the one that is used now

	fence *Fence
	// surveyed is the run of the server that was known to be the newest primary; nil: none is since the last failure.
	surveyed  atomic.Pointer[string]
	surveying *semaphore.Weighted
}

// alive closes idle connections about 6 s after their host has vanished. Otherwise each would fail one query.
var alive = net.KeepAliveConfig{Enable: true, Idle: 3 * time.Second, Interval: time.Second, Count: 3}

// surveyTime is how long a host that is down delays the use of the others.
const surveyTime = 2 * time.Second

func connectorTo(config *pgx.ConnConfig, fence *Fence) *hosts {
	config.DialFunc = (&net.Dialer{KeepAliveConfig: alive, Control: limitRetransmission}).DialContext
	// With sslmode=prefer a host comes twice in a row: with TLS, and without.
	paths := append([]*pgconn.FallbackConfig{{Host: config.Host, Port: config.Port, TLSConfig: config.TLSConfig}}, config.Fallbacks...)
	same := func(a, b *pgconn.FallbackConfig) bool { return a.Host == b.Host && a.Port == b.Port }
	config.ValidateConnect, config.OnPgError = fence.admit, fence.refusedWrite // whatever target_session_attrs says
	h := &hosts{fence: fence, surveying: semaphore.NewWeighted(1)}
	for i, way := range paths {
		if i > 0 && same(way, paths[i-1]) {
			continue
		}
		c := config.Copy()
		c.Host, c.Port, c.TLSConfig = way.Host, way.Port, way.TLSConfig
		c.Fallbacks = slices.Concat(paths[i+1:], paths[:i])
		h.from = append(h.from, stdlib.GetConnector(*c, stdlib.OptionShouldPing(disturbed), stdlib.OptionResetSession(fence.reuse)))
	}
	return h
}

// Connect checks the other hosts before it uses a server that was unavailable: a replica may have been promoted meanwhile.
func (h *hosts) Connect(ctx context.Context) (driver.Conn, error) {
	c, err := h.connect(ctx)
	if err != nil || !h.rivals() {
		return c, err
	}
	conn := c.(*stdlib.Conn).Conn()
	if err := h.surveyOnce(ctx, runOf(conn)); err != nil {
		c.Close()
		return nil, err
	}
	if !h.fence.admitted(conn) {
		c.Close()
		return h.connect(ctx)
	}
	return c, nil
}

func (h *hosts) connect(ctx context.Context) (driver.Conn, error) {
	at := h.at.Load()
	c, err := h.from[at].Connect(ctx)
	if err != nil {
		h.at.CompareAndSwap(at, (at+1)%uint32(len(h.from)))
		h.surveyed.Store(nil)
		h.fence.noteRefusal(err)
	}
	return c, err
}

// rivals reports whether one host could supersede another.
func (h *hosts) rivals() bool { return len(h.from) > 1 && h.fence.claims && h.fence.Identifies() }

func (h *hosts) surveyOnce(ctx context.Context, run string) error {
	known := func() bool { last := h.surveyed.Load(); return last != nil && *last == run }
	if known() {
		return nil
	}
	if err := h.surveying.Acquire(ctx, 1); err != nil {
		return err
	}
	defer h.surveying.Release(1)
	if !known() {
		h.survey(ctx)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		h.surveyed.Store(&run)
	}
	return nil
}

// survey connects by way of each host at once, which shows the fence all generations.
func (h *hosts) survey(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, surveyTime)
	defer cancel()
	fanout.Each(h.from, func(from driver.Connector) {
		if c, err := from.Connect(ctx); err == nil {
			c.Close()
		}
	})
}

func (h *hosts) Driver() driver.Driver { return h.from[0].Driver() }

// disturbed has an idle connection checked by a ping only if something has happened to it.
func disturbed(_ context.Context, p stdlib.ShouldPingParams) bool { return !undisturbed(p.Conn) }
