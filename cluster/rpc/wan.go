package rpc

import (
	"context"
	"errors"
	"math/rand/v2"
	"net/http"
	"strconv"
	"time"

	"github.com/conclave-voice/conclave/cluster/certs"
	"github.com/conclave-voice/conclave/internal/tcp"
)

const (
	// suspectAfter is how long a request may be unacknowledged before a new connection is tried. Linux has retransmitted it by the time
	// that works.
	suspectAfter = 200 * time.Millisecond
	// trialTime bounds that attempt. In a partition it ends when the request is found stuck.
	trialTime = tcp.StuckAfter - suspectAfter
)

// crossWAN sends a request to another site. If the site's pool is replaced meanwhile, it repeats the request on the new one, and takes
// whichever response comes first.
func (c *Client) crossWAN(ctx context.Context, q request) ([]byte, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	p, conn := c.pools.of(q.node.Site), &requestConn{}
	q.header = http.Header{idHeader: {strconv.FormatUint(rand.Uint64(), 16)}}
	awaitRepeat := c.repeatOnRetirement(ctx, p, q, cancel)
	tried := make(chan struct{})
	trial := time.AfterFunc(suspectAfter, func() {
		defer close(tried)
		c.replaceIfDead(ctx, p, q.node, conn)
	})

	answer, err := c.exchange(ctx, p, q, conn)
	lost := errors.Is(err, ErrUnreachable)
	if !lost {
		cancel()
	}
	early := trial.Stop()
	if !early {
		<-tried
	} else if lost { // another request may have closed the connection
		c.replaceIfDead(ctx, p, q.node, conn)
	}
	second := awaitRepeat()
	if lost && second != nil {
		return second.answer, second.err
	}
	return answer, err
}

// result is what a method has returned.
type result struct {
	answer []byte
	err    error
}

// repeatOnRetirement repeats a request when p is retired, and calls answered if that gets the method's result. await waits for a repeat
// that has begun, and prevents a later one. It returns nil if there is no result.
func (c *Client) repeatOnRetirement(ctx context.Context, p *pool, q request, answered func()) (await func() *result) {
	generation, keepsHistory := c.generations.Load(q.node)
	if !keepsHistory {
		return func() *result { return nil }
	}
	done := make(chan *result, 1)
	stop := context.AfterFunc(p.retired, func() {
		defer close(done)
		q.path, q.header = repeatPrefix+q.path, q.header.Clone()
		q.header.Set(generationHeader, generation.(string))
		answer, err := c.exchange(ctx, c.pools.of(q.node.Site), q, &requestConn{})
		if !errors.Is(err, ErrUnreachable) && !errors.Is(err, ErrNoMethod) {
			done <- &result{answer, err}
			answered()
		}
	})
	return func() *result {
		prevented := stop()
		if prevented {
			return nil
		}
		return <-done
	}
}

// replaceIfDead replaces a pool if a request's connection stays silent while a new one works. In a partition, or if the node is down, the
// pool stays.
func (c *Client) replaceIfDead(ctx context.Context, p *pool, node certs.Identity, conn *requestConn) {
	suspect := func() bool { return p.replaceable() && c.isSilent(conn.used()) }
	if !suspect() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, trialTime)
	defer cancel()
	slot := p.trialSlot(node)
	select {
	case slot <- struct{}{}:
		defer func() { <-slot }()
	case <-ctx.Done():
	}
	if ctx.Err() != nil || !suspect() {
		return
	}
	next := c.pools.newPool()
	_, err := c.exchange(ctx, next, request{node: node, path: pingPath}, &requestConn{})
	if err != nil || !suspect() {
		next.transport.CloseIdleConnections()
		return
	}
	next.announceUntil = time.Now().Add(announceTime)
	c.pools.replace(node.Site, next)
}
