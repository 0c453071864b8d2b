package tunnel

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/store"
)

const (
	// maxQueued messages of a client may wait for one call, at each end.
	maxQueued = 64
	// watchInterval is how often a call checks whether its client's node is lost.
	watchInterval = time.Second
)

var (
	errClosed       = errors.New("the connection is closed")
	errDisconnected = errors.New("the client has disconnected")
	errNodeLost     = errors.New("the client's node is lost")
	errOverrun      = fmt.Errorf("more than %d messages are queued for the call", maxQueued)
)

// Conn is a call's connection to a client. One goroutine reads; any may write and close.
type Conn struct {
	hub      *Hub
	id       string
	customer store.CustomerID
	node     store.Place // of the client
	lost     func() bool
	frames   chan frame
	open     context.Context
	end      context.CancelCauseFunc
	closed   sync.Once
}

// Dial connects a call to a client of an application, or returns ErrNoClient. The Conn must be closed.
func (h *Hub) Dial(ctx context.Context, app store.Program, call store.CallID) (*Conn, error) {
	node, err := h.locate(ctx, app)
	if err != nil {
		return nil, err
	}
	c := &Conn{hub: h, id: rand.Text(), customer: app.CustomerID, node: node, lost: h.watch(node), frames: make(chan frame, maxQueued)}
	c.open, c.end = context.WithCancelCause(context.Background())
	h.mu.Lock()
	h.conns[c.id] = c
	h.mu.Unlock()
	if err := h.openAt(ctx, node, app.CustomerID, opening{Conn: c.id, Application: app.ID, Call: call}); err != nil {
		c.Close()
		return nil, fmt.Errorf("connect to the client at node %s: %w", node.Node, err)
	}
	return c, nil
}

func (c *Conn) receive(f frame) error {
	select {
	case c.frames <- f:
		return nil
	default:
		c.end(errOverrun)
		return errOverrun
	}
}

// Read waits for the client's next message, which is always text.
func (c *Conn) Read() (message []byte, text bool, err error) {
	clock := c.hub.clock
	heard := clock.Now()
	tick := clock.NewTicker(watchInterval)
	defer tick.Stop()
	for {
		select {
		case f := <-c.frames:
			heard = clock.Now()
			if f.Close {
				c.end(errDisconnected)
			} else if f.Message != nil {
				return f.Message, true, nil
			}
		case <-tick.Chan():
			if c.lost() || clock.Since(heard) > silenceLimit {
				c.end(errNodeLost)
			}
		case <-c.open.Done():
			return nil, false, context.Cause(c.open)
		}
	}
}

// WriteText returns when the client's node has queued the messages. An error breaks the connection.
func (c *Conn) WriteText(messages ...[]byte) error {
	for _, m := range messages {
		if err := c.hub.send(c.open, c.node, c.customer, frame{Conn: c.id, ToClient: true, Message: m}); err != nil {
			c.end(fmt.Errorf("send to the client: %w", err))
			return context.Cause(c.open)
		}
	}
	return nil
}

// Close ends the connection. The client's WebSocket stays open.
func (c *Conn) Close() {
	c.closed.Do(func() {
		c.end(errClosed)
		c.hub.mu.Lock()
		delete(c.hub.conns, c.id)
		c.hub.mu.Unlock()
		if !c.lost() { // if this fails, the next keep-alive ends the pipe
			_ = c.hub.send(context.Background(), c.node, c.customer, frame{Conn: c.id, ToClient: true, Close: true})
		}
	})
}

// Abandon is Close, because there is no close frame that could tell the client why.
func (c *Conn) Abandon(string) { c.Close() }
