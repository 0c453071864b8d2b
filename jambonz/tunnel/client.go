package tunnel

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/store"
)

const (
	// maxApplications may send their calls to one client.
	maxApplications = 64
	// maxUnwritten messages may wait for one client's WebSocket.
	maxUnwritten = 2048
)

// ErrTooMany refuses a further application.
var ErrTooMany = fmt.Errorf("a client may take the calls of %d applications; open another socket", maxApplications)

var errSlow = errors.New("the client does not read its messages fast enough")

// Client is a WebSocket on which a customer takes calls. Any goroutine may use it.
type Client struct {
	hub       *Hub
	unwritten chan queued
	open      context.Context
	stop      context.CancelFunc
	tasks     sync.WaitGroup

	// Guarded by Hub.mu.
	applications map[store.ApplicationID]store.CustomerID
	calls        map[store.CallID]*pipe
}

// queued is a message that counts toward its customer's share of memory until free is called.
type queued struct {
	message []byte
	free    func()
}

// NewClient returns a client that takes no calls yet, and must be closed. write sends a message on its WebSocket, and may block.
func (h *Hub) NewClient(write func([]byte)) *Client {
	c := &Client{
		hub: h, unwritten: make(chan queued, maxUnwritten),
		applications: map[store.ApplicationID]store.CustomerID{}, calls: map[store.CallID]*pipe{},
	}
	c.open, c.stop = context.WithCancel(context.Background())
	c.tasks.Go(func() {
		for {
			select {
			case q := <-c.unwritten:
				write(q.message)
				q.free()
			case <-c.open.Done():
				return
			}
		}
	})
	return c
}

// Take has the client get calls of an application. Taking it again has no effect.
func (c *Client) Take(app store.Program) error {
	c.hub.mu.Lock()
	defer c.hub.mu.Unlock()
	switch _, takes := c.applications[app.ID]; {
	case c.open.Err() != nil:
		return errClosed
	case takes:
		return nil
	case len(c.applications) == maxApplications:
		return ErrTooMany
	}
	c.applications[app.ID], c.hub.clients[app.ID] = app.CustomerID, append(c.hub.clients[app.ID], c)
	return nil
}

// Release gives the client no further calls of an application. It keeps those that it has.
func (c *Client) Release(app store.ApplicationID) {
	c.hub.mu.Lock()
	defer c.hub.mu.Unlock()
	c.release(app)
}

// release is called with the lock held.
func (c *Client) release(app store.ApplicationID) {
	all := c.hub.clients
	if all[app] = slices.DeleteFunc(all[app], func(other *Client) bool { return other == c }); len(all[app]) == 0 {
		delete(all, app)
	}
	delete(c.applications, app)
}

// Receive passes an ack or a command from the WebSocket to its call. It does not block. The error is meant for the client.
func (c *Client) Receive(text []byte) error {
	m, err := parseIncoming(text)
	if err != nil {
		return err
	}
	c.hub.mu.Lock()
	defer c.hub.mu.Unlock()
	switch p := c.calls[m.call]; {
	case p != nil:
		return c.enqueue(p.unsent, p.customer, m.text, errOverrun)
	case m.isAck: // clients may acknowledge the last status of a call
		return nil
	}
	return fmt.Errorf("call %.64q is not a call of this socket; it may have ended", m.call)
}

// enqueue is called with the lock held, so that nothing enters a queue after it has been drained.
func (c *Client) enqueue(queue chan<- queued, customer store.CustomerID, message []byte, full error) error {
	free, err := c.hub.byteUse.Take(customer, len(message))
	if err != nil {
		return errors.New("too many messages of the customer's clients are queued at this node")
	}
	select {
	case queue <- queued{message, free}:
		return nil
	default:
		free()
		return full
	}
}

func drain(queue <-chan queued) {
	for len(queue) > 0 {
		(<-queue).free()
	}
}

// Close breaks the connections of the client's calls, which then look for another client. The WebSocket must be closed first, because
// Close waits for a write.
func (c *Client) Close() {
	c.hub.mu.Lock()
	c.stop()
	for app := range c.applications {
		c.release(app)
	}
	c.hub.mu.Unlock()
	c.tasks.Wait()
	drain(c.unwritten)
}

// pipe is the client's end of one call's connection.
type pipe struct {
	client   *Client
	id       string
	call     store.CallID
	customer store.CustomerID
	node     store.Place // of the call
	unsent   chan queued
	open     context.Context
	stop     context.CancelFunc
}

// addPipe is called with the lock held. After a failover it replaces the pipe to the call's previous node.
func (c *Client) addPipe(from store.Place, o opening) error {
	customer := c.applications[o.Application]
	free, err := c.hub.pipeUse.Take(customer, 1)
	if err != nil {
		return fmt.Errorf("the clients at one node may have %d calls, and those of one customer %d", maxPipes, pipesEach)
	}
	if previous := c.calls[o.Call]; previous != nil {
		previous.stop()
	}
	p := &pipe{client: c, id: o.Conn, call: o.Call, customer: customer, node: from, unsent: make(chan queued, maxQueued)}
	p.open, p.stop = context.WithCancel(context.Background())
	c.calls[p.call], c.hub.pipes[p.id] = p, p
	c.tasks.Go(func() {
		defer free()
		p.run()
	})
	return nil
}

// run sends the client's messages in order, until either end has gone.
func (p *pipe) run() {
	hub := p.client.hub
	send := func(f frame) error {
		f.Conn = p.id
		return hub.send(p.open, p.node, p.customer, f)
	}
	defer p.remove()
	tick := hub.clock.NewTicker(keepAlive)
	defer tick.Stop()
	for err := error(nil); err == nil; {
		select {
		case q := <-p.unsent:
			err = send(frame{Message: q.message})
			q.free()
		case <-tick.Chan():
			err = send(frame{})
		case <-p.client.open.Done():
			if len(p.unsent) == 0 { // a client may disconnect right after its last command
				err = errClosed
			}
		case <-p.open.Done():
			return
		}
	}
	_ = send(frame{Close: true}) // otherwise the call notices the silence
}

func (p *pipe) remove() {
	hub := p.client.hub
	hub.mu.Lock()
	defer hub.mu.Unlock()
	p.stop()
	delete(hub.pipes, p.id)
	if p.client.calls[p.call] == p {
		delete(p.client.calls, p.call)
	}
	drain(p.unsent)
}

// receive takes a frame from the call.
func (p *pipe) receive(f frame) error {
	if f.Close {
		p.stop()
		return nil
	}
	message, err := addressed(f.Message, p.call)
	if err != nil {
		return err
	}
	p.client.hub.mu.Lock()
	defer p.client.hub.mu.Unlock()
	if p.open.Err() != nil || p.client.open.Err() != nil {
		return errGone
	}
	return p.client.enqueue(p.client.unwritten, p.customer, message, errSlow)
}
