package signaling

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/testenv/nameserver"
)

// publish has names resolved by a name server with these records. The test must not be parallel.
func publish(t *testing.T, records ...string) {
	system := resolver
	resolver = nameserver.Start(t, append(records, "host.test. A 127.0.0.1")...).Resolver()
	t.Cleanup(func() { resolver = system })
}

func srv(name string, priority int, addr string) string {
	return fmt.Sprintf("%s. SRV %d 0 %d host.test.", name, priority, netip.MustParseAddrPort(addr).Port())
}

// carrier is the domain carrier.test, with servers in order of priority, and an endpoint that calls it.
type carrier struct {
	*Endpoint
	clock   *clockwork.FakeClock
	servers []*peer
}

func newCarrier(t *testing.T, servers int) *carrier {
	c := &carrier{clock: clockwork.NewFakeClock()}
	c.Endpoint = serve(t, Config{Clock: c.clock, SessionExpires: -1}, newAnswering())
	var records []string
	for i := range servers {
		c.servers = append(c.servers, newPeer(t, address0(c.Endpoint, "udp")))
		records = append(records, srv("_sip._udp.carrier.test", i, c.servers[i].wire.addr()))
	}
	publish(t, records...)
	return c
}

// ignores has a server say nothing to a request for as long as it may.
func (c *carrier) ignores(server int, method string) *message {
	m := c.servers[server].following(method)
	c.clock.Advance(silentT1s * c.config.T1)
	return m
}

func (c *carrier) responds(server int, method string, status int) *message {
	m := c.servers[server].following(method)
	c.servers[server].respond(m, status, "")
	return m
}

// requests are those that fail over. Each ends without an error after a final response that is no 503.
func (c *carrier) requests(ctx context.Context) map[string]func() error {
	return map[string]func() error{
		"OPTIONS": func() error { return c.Probe(ctx, "sip:carrier.test") },
		"REGISTER": func() error {
			_, err := c.Registration(DialRequest{Target: "sip:carrier.test", Credentials: &trunkLogin}).Renew(ctx)
			return unlessBusy(err)
		},
		"INVITE": func() error {
			_, _, err := c.Dial(ctx, DialRequest{Target: "sip:1@carrier.test", Offer: []byte(testOffer)}, newRecorder())
			return unlessBusy(err)
		},
	}
}

func unlessBusy(err error) error {
	if refused, is := errors.AsType[*StatusError](err); is && refused.Status == 486 {
		return nil
	}
	return err
}

func TestRequestsFailOverBetweenServers(t *testing.T) {
	for _, method := range []string{"INVITE", "REGISTER", "OPTIONS"} {
		t.Run(method, func(t *testing.T) {
			c := newCarrier(t, 3)
			request := c.requests(t.Context())[method]
			done := start(request)
			c.ignores(0, method)
			c.responds(1, method, 503)
			c.responds(2, method, 486)
			succeeds(t, done)

			done = start(request) // the silent server is avoided; the overloaded one is not
			c.responds(1, method, 486)
			succeeds(t, done)

			c.clock.Advance(avoidTime)
			done = start(request)
			c.responds(0, method, 486)
			succeeds(t, done)
		})
	}
}

func TestOneRequestTriesFewSilentServers(t *testing.T) {
	c := newCarrier(t, maxSilent+1)
	ctx, giveUp := context.WithCancel(t.Context())
	done := start(c.requests(ctx)["INVITE"])
	for i := range maxSilent {
		c.ignores(i, "INVITE")
	}
	eventually(t, "all are avoided", func() bool {
		c.failover.mu.Lock()
		defer c.failover.mu.Unlock()
		return len(c.failover.failedAt) == maxSilent
	})
	giveUp()
	if !errors.Is(wait(t, done, "the end"), context.Canceled) {
		t.Error("the last server has not had the rest of the time")
	}
	done = start(c.requests(t.Context())["INVITE"])
	c.responds(maxSilent, "INVITE", 486)
	succeeds(t, done)
}

// The server that rings keeps the call, and gets its later requests. One that answers too late is hung up on.
func TestCallStaysWithTheServerThatResponds(t *testing.T) {
	c := newCarrier(t, 3)
	first, second := c.servers[0], c.servers[1]
	var d *Dialog
	tried, rings := 0, make(chan int, 1)
	done := start(func() (err error) {
		d, _, err = c.Dial(t.Context(), DialRequest{Target: "sip:1@carrier.test", Offer: []byte(testOffer),
			Trying: func() { tried++ }, Progress: func(status int, _ []byte) { rings <- status }}, newRecorder())
		return err
	})
	late := c.ignores(0, "INVITE")
	invite := c.responds(1, "INVITE", 180)
	wait(t, rings, "the ringing")
	first.respond(late, 200, testAnswer)
	c.responds(0, "BYE", 200)
	c.clock.Advance(time.Minute)
	second.respond(invite, 200, testAnswer, "Contact: <sip:1@carrier.test>")
	second.following("ACK")
	succeeds(t, done)
	if tried != 2 {
		t.Errorf("%d servers were tried", tried)
	}
	done = start(func() error { return d.Hangup(t.Context(), Reason{}) })
	c.responds(1, "BYE", 200)
	succeeds(t, done)
}

func TestRegistrationStaysWithItsServer(t *testing.T) {
	c := newCarrier(t, 2)
	r := c.Registration(DialRequest{Target: "sip:carrier.test", Credentials: &trunkLogin})
	renew := func() error { _, err := r.Renew(t.Context()); return err }
	done := start(renew)
	first := c.responds(0, "REGISTER", 503)
	c.responds(1, "REGISTER", 200)
	succeeds(t, done)

	done = start(renew)
	c.ignores(1, "REGISTER")
	last := c.responds(0, "REGISTER", 200)
	succeeds(t, done)
	if last.get("call-id") != first.get("call-id") {
		t.Error("the Call-ID has changed")
	}
}

func TestNAPTRChoosesTheTransport(t *testing.T) {
	callee := newAnswering()
	e, far := serve(t, Config{}, newAnswering()), serve(t, Config{}, callee)
	publish(t, `carrier.test. NAPTR 20 1 "s" "SIP+D2U" "" udp.carrier.test.`, `carrier.test. NAPTR 10 1 "s" "SIP+D2T" "" tcp.carrier.test.`,
		srv("udp.carrier.test", 1, address0(far, "udp").String()), srv("tcp.carrier.test", 1, address0(far, "tcp").String()))
	d, _, err := e.Dial(t.Context(), DialRequest{Target: "sip:1@carrier.test", Offer: []byte(testOffer)}, newRecorder())
	if err != nil {
		t.Fatal(err)
	}
	if got := d.Flow(); got.Network != "TCP" || got.Remote != address0(far, "tcp") {
		t.Errorf("the call has taken %+v", got)
	}
}
