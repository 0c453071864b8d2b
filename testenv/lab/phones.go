package lab

import (
	"cmp"
	"context"
	"time"

	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
)

// natKeepAlive is shorter than conntrack's shortest timeout for UDP, 30 s.
const natKeepAlive = 20 * time.Second

type phoneKey struct {
	place string
	kind  endpoint.Kind
}

// PhoneOptions returns the options for a phone of a kind at a site or at [Public]. Whoever opens that phone closes it.
func (l *Lab) PhoneOptions(ctx context.Context, place string, kind endpoint.Kind) (caller.Options, error) {
	a, err := l.Access(ctx, place, kind)
	if err != nil {
		return caller.Options{}, err
	}
	o := caller.Options{Listen: a.Namespace.ListenUDP, Dial: a.Namespace.DialContext, Address: a.Address, Proxy: a.Proxy, Log: l.spec.Log}
	switch kind {
	case endpoint.NAT:
		o.KeepAlive = natKeepAlive
	case endpoint.TCP:
		o.Transport = caller.TCP
	case endpoint.TLS:
		o.Transport = caller.TLS
		o.TLS, err = l.clientTLS()
	}
	return o, err
}

// Endpoint is the lab's phone of a kind at a site or at [Public], for any number of calls. It dials [Node.SIP], and Close closes it.
// As a carrier, that of a trunk or a proxy is reached at [AccessNetwork.Outside] and [SIPPort].
func (l *Lab) Endpoint(ctx context.Context, place string, kind endpoint.Kind) (*caller.Phone, error) {
	o, err := l.PhoneOptions(ctx, place, kind)
	if err != nil {
		return nil, err
	}
	if kind == endpoint.Trunk || kind == endpoint.Proxy {
		o.Port = SIPPort
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil, errClosed
	}
	key := phoneKey{place, cmp.Or(kind, endpoint.UDP)}
	if p := l.phones[key]; p != nil {
		return p, nil
	}
	p, err := caller.Open(o)
	if err != nil {
		return nil, err
	}
	l.phones[key] = p
	for _, t := range l.tones {
		p.ListenFor(t)
	}
	return p, nil
}

// Phone is the [Lab.Endpoint] on the open network of a site.
func (l *Lab) Phone(site string) (*caller.Phone, error) {
	return l.Endpoint(context.Background(), site, endpoint.UDP)
}

// ListenFor adds a tone, in Hz, to those that all of the lab's phones listen for.
func (l *Lab) ListenFor(tone int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.tones = append(l.tones, tone)
	for _, p := range l.phones {
		p.ListenFor(tone)
	}
}
