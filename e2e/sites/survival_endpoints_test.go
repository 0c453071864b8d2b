package sites

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/linphone"
)

// endpointKind is a row of the table in docs/operator/outages.md.
type endpointKind struct {
	name       string
	network    endpoint.Kind
	reachable  bool // from another node of the site
	registers  bool
	reconnects bool // it registers at another node when its connection closes
	instance   bool // it registers with an instance id
}

var endpointKinds = []endpointKind{
	{name: "udp", network: endpoint.UDP, reachable: true},
	{name: "trunk", network: endpoint.Trunk, reachable: true},
	{name: "proxy", network: endpoint.Proxy, reachable: true},
	{name: "nat", network: endpoint.NAT},
	{name: "baresip", network: endpoint.NAT},
	{name: "linphone", network: endpoint.NAT},
	{name: "tcp", network: endpoint.TCP},
	{name: "tcp-registered", network: endpoint.TCP, registers: true},
	{name: "tcp-reconnecting", network: endpoint.TCP, registers: true, reconnects: true, instance: true},
	{name: "tls-reconnecting", network: endpoint.TLS, registers: true, reconnects: true, instance: true},
	{name: "tcp-plain-reconnecting", network: endpoint.TCP, registers: true, reconnects: true},
	{name: "tls-plain-reconnecting", network: endpoint.TLS, registers: true, reconnects: true},
}

func (e endpointKind) connects() bool { return e.network == endpoint.TCP || e.network == endpoint.TLS }
func (e endpointKind) udp() bool      { return !e.connects() }

func kindsWith(property func(endpointKind) bool) []endpointKind {
	return slices.DeleteFunc(slices.Clone(endpointKinds), func(e endpointKind) bool { return !property(e) })
}

type shape int

const (
	inRoom shape = iota
	twoParty
)

// number is that of the endpoint's room, or of its colleague.
func (e endpointKind) number(s shape) string {
	return fmt.Sprintf("4930%d%05d", s+2, slices.Index(slices.Concat(endpointKinds, standbyKinds), e))
}

// subject is a call of an endpoint under test.
type subject struct {
	kind            endpointKind
	shape           shape
	number          string
	near            nearEnd
	remote          *caller.Call
	answered, ended time.Time
}

func (s *subject) String() string {
	return s.kind.name + [...]string{" in a room", " in a two-party call"}[s.shape]
}

// heard returns when the other party heard the endpoint. It leaves out the notes of the music that a lone caller hears.
func (s *subject) heard() []caller.Span {
	return slices.DeleteFunc(slices.Clone(s.remote.Timeline().Heard), func(h caller.Span) bool {
		return h.Tone != nearTone || h.To.Sub(h.From) < time.Second
	})
}

// endFar ends the other party's call, after the endpoint's has ended.
func (s *subject) endFar(ctx context.Context) error {
	if s.shape == inRoom {
		return s.remote.HangUp(ctx)
	}
	if err := (testPhone{s.remote}).released(ctx); err != nil {
		return fmt.Errorf("its other party got no BYE: %w", err)
	}
	return nil
}

// nearEnd is the endpoint's side of a call.
type nearEnd interface {
	hears(context.Context) error
	hangUp(context.Context) error
	// released waits for a BYE.
	released(context.Context) error
}

// place makes both calls of an endpoint.
func (t *trial) place(e endpointKind) {
	t.Helper()
	dial := t.dialer(e)
	ctx, cancel := context.WithTimeout(t.ctx, waitTimeout)
	defer cancel()
	room := &subject{kind: e, shape: inRoom, number: e.number(inRoom)}
	var err error
	room.near, err = dial(ctx, room.number)
	t.must(err)
	room.answered = time.Now()
	room.remote, err = t.remote.Call(ctx, caller.Dial{To: t.process(t.farNode).SIP(endpoint.UDP), Number: room.number, Tone: farTone})
	t.must(err)

	pair, answered := &subject{kind: e, shape: twoParty, number: e.number(twoParty)}, make(chan error, 1)
	go func() {
		var err error
		if pair.remote, err = t.colleagues[e.name].Ringing(ctx); err == nil {
			err = pair.remote.Answer(ctx)
		}
		answered <- err
	}()
	pair.near, err = dial(ctx, pair.number)
	t.must(errors.Join(err, <-answered))
	pair.answered = pair.remote.Answered()
	t.calls = append(t.calls, room, pair)
}

func (t *trial) dialer(e endpointKind) func(ctx context.Context, number string) (nearEnd, error) {
	t.Helper()
	target := t.process(victim).SIP(e.network)
	access, err := t.Access(t.ctx, lab.Public, e.network)
	t.must(err)
	switch e.name {
	case "baresip":
		return func(ctx context.Context, number string) (nearEnd, error) {
			p := baresip.Start(t.T, baresip.Options{Name: "baresip" + number, In: access.Namespace, Local: access.Address.String(),
				Tone: nearTone, TalkTime: 5 * time.Minute})
			return baresipPhone{p}, p.Call(ctx, number, target.String())
		}
	case "kamailio":
		return func(ctx context.Context, number string) (nearEnd, error) {
			p := baresip.Start(t.T, baresip.Options{Name: "baresip" + number, In: access.Namespace, Local: access.Address.String(),
				Tone: nearTone, TalkTime: 5 * time.Minute, Encryption: baresip.SDES})
			return baresipPhone{p}, p.Call(ctx, number, netip.AddrPortFrom(access.Address, transitPort).String())
		}
	case "linphone":
		return func(ctx context.Context, number string) (nearEnd, error) {
			p := linphone.Start(t.T, linphone.Options{Name: "linphone" + number, In: access.Namespace, Tone: nearTone})
			return linphonePhone{p}, p.Call(ctx, number, target.String())
		}
	}
	phone := t.ownPhone(e)
	if !e.registers {
		return func(ctx context.Context, number string) (nearEnd, error) {
			c, err := phone.Call(ctx, caller.Dial{To: target, Number: number, Tone: nearTone})
			return testPhone{c}, err
		}
	}
	var backups []netip.AddrPort
	for _, n := range t.nodesOf("alpha", victim) {
		backups = append(backups, t.process(n).SIP(e.network))
	}
	account := caller.Account{Server: target, Backups: backups, Reconnect: e.reconnects, User: t.addUser(), Password: password,
		Tone: nearTone}
	if e.instance {
		account.Flows = 1
	}
	if standby := t.process("beta-1").SIP(e.network); e.name == "two-flows" {
		account.Flows, account.Backups = 2, []netip.AddrPort{standby}
	} else if t.standby {
		account.Backups = append(backups, standby)
	}
	line, err := phone.Register(t.ctx, account)
	t.must(err)
	return func(ctx context.Context, number string) (nearEnd, error) {
		c, err := line.Call(ctx, number)
		return testPhone{c}, err
	}
}

// ownPhone returns a phone without connections of earlier trials.
func (t *trial) ownPhone(e endpointKind) *caller.Phone {
	t.Helper()
	if e.udp() {
		phone, err := t.Endpoint(t.ctx, lab.Public, e.network)
		t.must(err)
		return phone
	}
	options, err := t.PhoneOptions(t.ctx, lab.Public, e.network)
	t.must(err)
	options.Tones = []int{farTone}
	phone, err := caller.Open(options)
	t.must(err)
	t.Cleanup(func() { phone.Close() })
	return phone
}

type testPhone struct{ *caller.Call }

func (p testPhone) hears(ctx context.Context) error  { return p.AwaitTone(ctx, farTone, steady) }
func (p testPhone) hangUp(ctx context.Context) error { return p.HangUp(ctx) }

func (p testPhone) released(ctx context.Context) error {
	select {
	case <-p.Done():
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

type baresipPhone struct{ *baresip.Phone }

func (p baresipPhone) hears(ctx context.Context) error  { return p.Hears(ctx, farTone, steady) }
func (p baresipPhone) hangUp(ctx context.Context) error { return p.Hangup(ctx) }

func (p baresipPhone) released(ctx context.Context) error {
	_, err := p.Closed(ctx)
	return err
}

type linphonePhone struct{ *linphone.Phone }

func (p linphonePhone) hears(ctx context.Context) error  { return p.Hears(ctx, farTone, steady) }
func (p linphonePhone) hangUp(ctx context.Context) error { return p.Hangup(ctx) }

func (p linphonePhone) released(ctx context.Context) error {
	return p.Closed(ctx)
}
