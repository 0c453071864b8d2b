package signaling

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/emiago/sipgo/sip"
)

// Requests that belong to no call.

// Probe sends OPTIONS, and returns nil if the peer accepts requests. Any status below 500 counts, because not all peers support OPTIONS.
func (e *Endpoint) Probe(ctx context.Context, target string) error {
	return e.ProbeVia(ctx, DialRequest{Target: target})
}

// ProbeVia is Probe for a target with an outbound proxy or a TLS name.
func (e *Endpoint) ProbeVia(ctx context.Context, request DialRequest) error {
	return e.probe(ctx, request, func(status int) bool { return status >= 500 })
}

// Probe sends OPTIONS to the hop. Every response but 2xx is a *StatusError.
func (h NextHop) Probe(ctx context.Context, from *Endpoint) error {
	return from.probe(ctx, DialRequest{Target: h.Target, TLSName: h.TLSName}, func(status int) bool { return status >= 300 })
}

func (e *Endpoint) probe(ctx context.Context, request DialRequest, fails func(status int) bool) error {
	uri, candidates, err := request.lookUp(ctx)
	if err == nil {
		err = e.failover.try(ctx, candidates, func(ctx context.Context, to candidate, responded func()) error {
			d, err := e.standalone(ctx, request, uri, to)
			if err != nil {
				return err
			}
			res, err := d.uac.exchange(ctx, "OPTIONS", []Header{acceptHeader})
			if err != nil {
				return err
			}
			responded()
			if fails(res.status) {
				return statusError(res)
			}
			return nil
		})
	}
	if err != nil {
		return fmt.Errorf("probe %q: %w", request.Target, err)
	}
	return nil
}

// standalone returns a dialog without a call, for sending requests to one server.
func (e *Endpoint) standalone(ctx context.Context, r DialRequest, target sip.Uri, to candidate) (*Dialog, error) {
	l := &leg{endpoint: e, request: r, target: target, hop: to.hop, peer: to.peer}
	f, err := l.open(ctx)
	if err != nil {
		return nil, err
	}
	l.dialog = newDialog(e, nil, f)
	l.init(f)
	return l.dialog, nil
}

// registerTime is the requested lifetime of a registration, unless the registrar demands more.
const registerTime = 10 * time.Minute

// Registration is our registration at a remote registrar (RFC 3261 section 10). Its requests share one Call-ID, so that the registrar
// keeps them in order.
type Registration struct {
	endpoint *Endpoint
	request  DialRequest          // its Target is the registrar
	flow     atomic.Pointer[flow] // of the last accepted REGISTER

	mu       sync.Mutex
	expires  time.Duration // as requested
	dialog   *Dialog       // of the last request; nil before the first
	accepted bool          // the last request has succeeded
}

// Registration creates a Registration; Renew registers it. The request must have credentials, and its target is a URI without a user. From
// is the address of record, and defaults to the credentials' user at the registrar's host.
func (e *Endpoint) Registration(r DialRequest) *Registration {
	return &Registration{endpoint: e, request: r, expires: registerTime}
}

// Disconnected reports whether the connection of the last accepted REGISTER has closed. The registrar may then be unable to reach us.
func (r *Registration) Disconnected() bool {
	f := r.flow.Load()
	return f != nil && !(*f).alive()
}

// Renew creates or refreshes the registration, and returns its lifetime.
func (r *Registration) Renew(ctx context.Context) (time.Duration, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for attempt := 1; ; attempt++ {
		res, err := r.send(ctx, r.expires)
		if err == nil {
			granted, f, now := r.granted(res), res.flow, r.endpoint.config.Clock.Now()
			r.flow.Store(&f)
			if f.network() != "UDP" { // calls come by this connection, however long it is idle
				r.endpoint.transport.held.hold(nameOf(f), now.Add(granted), now)
			}
			return granted, nil
		}
		if res == nil || res.status != 423 || attempt == maxAttempts {
			return 0, err
		}
		seconds, bad := strconv.ParseUint(res.get("min-expires"), 10, 32) // RFC 3261 section 10.2.8
		if bad != nil || time.Duration(seconds)*time.Second <= r.expires {
			return 0, err
		}
		r.expires = time.Duration(seconds) * time.Second
	}
}

// End unregisters.
func (r *Registration) End(ctx context.Context) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.accepted {
		return nil
	}
	_, err := r.send(ctx, 0)
	return err
}

// send returns the last server's response, if there is one, also with an error.
func (r *Registration) send(ctx context.Context, expires time.Duration) (res *message, err error) {
	registrar, candidates, err := r.request.lookUp(ctx)
	if err == nil {
		err = r.endpoint.failover.try(ctx, prefer(candidates, r.isCurrent), func(ctx context.Context, to candidate, responded func()) error {
			res = nil
			if err := r.turnTo(ctx, registrar, to); err != nil {
				return err
			}
			r.dialog.uac.responded = responded
			res, err = r.dialog.uac.exchange(ctx, "REGISTER", []Header{{"Expires", strconv.Itoa(int(expires / time.Second))}})
			return failureOf(res, err)
		})
	}
	r.accepted = err == nil
	if err != nil {
		return res, fmt.Errorf("register at %q: %w", r.request.Target, err)
	}
	return res, nil
}

// isCurrent reports whether a server has the binding. Renewals stay with it.
func (r *Registration) isCurrent(c candidate) bool { return r.accepted && *r.dialog.uac.pinned == c }

// turnTo prepares the dialog for a server. After a failure it begins anew, because our address or the nonce may be outdated.
func (r *Registration) turnTo(ctx context.Context, registrar sip.Uri, to candidate) error {
	if r.isCurrent(to) && r.dialog.flow.alive() {
		return nil
	}
	d, err := r.endpoint.standalone(ctx, r.request, registrar, to)
	if err != nil {
		return err
	}
	user := cmp.Or(r.request.From.User, r.request.Credentials.Username)
	who := partyAddr(Party{User: user, Host: cmp.Or(r.request.From.Host, registrar.Host)})
	d.state.LocalURI, d.state.RemoteURI, d.state.LocalContact = who, who, r.endpoint.transport.contact(escapeUser(user), d.flow)
	if last := r.dialog; last != nil {
		d.state.CallID, d.state.LocalCSeq = last.state.CallID, last.state.LocalCSeq
	}
	r.dialog, r.accepted = d, false
	return nil
}

// shortestGuess keeps another binding that is about to expire from causing a burst of renewals.
const shortestGuess = 30 * time.Second

// granted returns a registration's lifetime, from our Contact or else from Expires. If the registrar or a NAT has rewritten our Contact,
// any of the bindings may be ours, and the shortest time counts.
func (r *Registration) granted(res *message) time.Duration {
	ours, _ := parseAddress(r.dialog.state.LocalContact) // it is our own
	var possible []time.Duration
	for _, text := range res.list("contact") {
		a, err := parseAddress(text)
		lasts := seconds(cmp.Or(a.param("expires"), res.get("expires")))
		if err != nil || lasts == 0 {
			continue
		}
		if strings.EqualFold(a.uri.User, ours.uri.User) && a.uri.Host == ours.uri.Host && a.uri.Port == ours.uri.Port {
			return lasts
		}
		possible = append(possible, lasts)
	}
	general := seconds(res.get("expires"))
	if len(possible) == 0 {
		return cmp.Or(general, r.expires)
	}
	guess := max(slices.Min(possible), min(slices.Max(possible), shortestGuess))
	return min(guess, cmp.Or(general, guess))
}
