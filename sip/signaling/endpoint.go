package signaling

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/tcp"
	"github.com/conclave-voice/conclave/sip/sipdns"
)

const (
	// farewellTime bounds how long Run waits for the answers to its last BYEs.
	farewellTime = 2 * time.Second
	// overloadPause is the Retry-After of a refusal for overload.
	overloadPause = 10 * time.Second
	// drainPause is the Retry-After of a node that takes no new calls.
	drainPause = 60 * time.Second
)

// Handler handles inbound calls.
type Handler interface {
	// ServeInvite handles one INVITE, on its own goroutine. ctx ends on CANCEL, when the endpoint stops, and on return. A return without a
	// final response sends 500, and so does a panic. A dialog outlives the return, and should not retain the INVITE's data.
	ServeInvite(ctx context.Context, in *Invite)
}

// Address is a listening address.
type Address struct {
	Network string // "udp", "tcp" or "tls"
	Addr    netip.AddrPort
}

// Endpoint is a SIP user agent on some addresses. It is the core of RFC 3261 section 5, on top of the transaction and transport layers.
type Endpoint struct {
	Strays Strays

	config  Config
	handler Handler
	logger  hclog.Logger
	seed    maphash.Seed

	stats     *counters
	limiter   *limiter
	tasks     *tasks
	transport *transport
	servers   *serverTable
	registers registerServer
	clients   *clientLayer
	dialogs   *dialogTable
	failover  *failover
	events    *EventServer // may be nil

	keepAlives keepAlives

	draining atomic.Bool
	avoided  atomic.Bool
	pending  atomic.Int64 // INVITEs without a final response
}

// Listen binds every address at once, so that a port in use is an error that says
// which, and returns an endpoint that does not serve yet.
func Listen(c Config, h Handler) (*Endpoint, error) {
	if err := c.validate(); err != nil {
		return nil, err
	}
	c.setDefaults()
	e := &Endpoint{
		config: c, handler: h, logger: c.Logger, seed: maphash.MakeSeed(),
		stats:   newCounters(),
		limiter: newLimiter(c.Limits),
		servers: newServerTable(c.Limits.MaxTransactions),
		dialogs: newDialogTable(),
	}
	e.registers.endpoint, e.Strays.endpoint = e, e
	e.failover = &failover{config: &e.config, failedAt: map[sipdns.Server]time.Time{}}
	e.tasks = newTasks(e.logger, e.stats)
	e.transport = &transport{
		config: &e.config, logger: e.logger, stats: e.stats, tasks: e.tasks, limiter: e.limiter, phones: newLimiter(phoneLimits(c.Limits)),
		receive: e.receive, broken: e.brokenTCP, hasDialog: e.dialogs.uses, connections: newConnections(c.Limits),
	}
	e.clients = &clientLayer{
		config: &e.config, logger: e.logger, stats: e.stats, tasks: e.tasks, transport: e.transport,
		isStuck: tcp.IsStuck, byKey: map[string]*clientTx{},
	}
	for _, l := range c.Listen {
		if err := e.transport.bind(l); err != nil {
			e.transport.closeSockets()
			return nil, fmt.Errorf("listen for SIP on %s %s: %w; choose another address or stop what uses it", l.Network, l.Addr, err)
		}
	}
	e.transport.internal = newInternalFlow(e.Addrs()[0].Addr)
	return e, nil
}

// Addrs returns the bound addresses, in the order of Config.Listen by network.
func (e *Endpoint) Addrs() []Address { return e.transport.addrs() }

// Drain sets whether new calls are refused with 503. Existing dialogs continue.
func (e *Endpoint) Drain(on bool) { e.draining.Store(on) }

// Avoid sets whether responses to OPTIONS direct peers to call elsewhere. The handler decides about calls that still arrive.
func (e *Endpoint) Avoid(on bool) { e.avoided.Store(on) }

// Trust replaces Limits.Trusted, the networks without a rate limit, as carriers and nodes change. The caller must not modify the list
// afterwards.
func (e *Endpoint) Trust(networks []netip.Prefix) { e.limiter.trusted.Store(&networks) }

// Run serves until ctx is done. Then it refuses new calls, ends the contexts of
// handlers, hangs up what is left, waits until all handlers have returned, and
// closes the sockets. It returns early when a socket fails.
func (e *Endpoint) Run(ctx context.Context) error {
	failed := e.transport.serve(ctx.Done())
	var err error
	select {
	case <-ctx.Done():
	case err = <-failed:
	}
	e.stop()
	return err
}

// stop ends everything and waits for it, calls first and sockets last.
func (e *Endpoint) stop() {
	e.Drain(true)
	e.tasks.stopCalls()
	giveUp := time.AfterFunc(farewellTime, e.clients.stop)
	for _, d := range e.dialogs.list() {
		d.finish(End{By: ByLocal, Cause: CauseShutdown}, true)
	}
	e.tasks.callGroup.close()
	e.tasks.callGroup.wait()
	giveUp.Stop()
	e.tasks.ioGroup.close()
	e.transport.closeSockets()
	e.transport.internal.stop()
	e.clients.stop()
	e.servers.terminateAll()
	e.tasks.ioGroup.wait()
}

var errStopped = errors.New("the SIP endpoint has stopped")
