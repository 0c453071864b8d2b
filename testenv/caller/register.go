package caller

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/google/uuid"
)

// A line that reconnects gives each server registerTimeout, and pauses after each round. A real phone takes far longer.
const (
	registerTimeout = 2 * time.Second
	reconnectPause  = 500 * time.Millisecond
)

// flow is one registration of a line. The line's lock guards it.
type flow struct {
	dialog dialog         // of the last REGISTER; the next keeps its Call-ID (RFC 3261 section 10.2)
	server netip.AddrPort // zero before the first registration
	conn   *stream        // nil with UDP
	expiry time.Duration  // as granted
	moved  chan struct{}  // signals a new registration
}

// Register registers the phone for a user, once, for an hour.
func (p *Phone) Register(ctx context.Context, a Account) (*Line, error) {
	servers := append([]netip.AddrPort{a.Server}, a.Backups...)
	switch {
	case a.Flows < 0 || a.Flows > min(2, len(servers)):
		return nil, fmt.Errorf("register %s with %d flows: give 0 to 2, and a backup server for the second", a.User, a.Flows)
	case a.Reconnect && p.streams == nil:
		return nil, fmt.Errorf("register %s: Reconnect needs TCP or TLS", a.User)
	}
	l := &Line{phone: p, account: a, ringing: make(chan *Call, maxRinging)}
	wanted, abandon := context.WithCancel(p.running)
	l.abandon = abandon
	if a.Flows > 0 {
		l.instance = uuid.New().URN()
	}
	for range max(1, a.Flows) {
		l.flows = append(l.flows, &flow{moved: make(chan struct{}, 1)})
	}
	p.mu.Lock()
	p.lines[a.User] = l
	p.mu.Unlock()
	for i := range l.flows {
		if err := l.RegisterAt(ctx, i+1, servers[i]); err != nil {
			return nil, err
		}
	}
	for i := range l.flows {
		if a.Reconnect || a.Refresh {
			p.background(func() error { return l.maintain(wanted, i+1, servers) })
		}
	}
	return l, nil
}

// RegisterAt registers a flow again, at any server. A plain registration is flow 1. New calls go to the server of flow 1.
// The flow's former connection stays open: see [Phone.Disconnect].
func (l *Line) RegisterAt(ctx context.Context, regID int, server netip.AddrPort) error {
	a := l.Account()
	if regID < 1 || regID > len(l.flows) {
		return fmt.Errorf("register flow %d of %s: the line has %d flows", regID, a.User, len(l.flows))
	}
	res, err := l.phone.authorized(ctx, a.login(), a.Password, func() (*sip.Request, netip.AddrPort) {
		return l.newRegister(regID, server), l.phone.firstHop(server)
	})
	if err != nil {
		return fmt.Errorf("register %s: %w", a.User, err)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	f := l.flows[regID-1]
	f.server, f.expiry = server, granted(res, f.dialog.contact)
	l.sleep.granted = grantsPush(res)
	if l.phone.streams != nil {
		f.conn = l.phone.streams.find(l.phone.firstHop(server))
	}
	if regID == 1 {
		l.account.Server = server
	}
	select {
	case f.moved <- struct{}{}:
	default:
	}
	return nil
}

// granted returns the lifetime of a contact's registration.
func granted(res *sip.Response, ours sip.Uri) time.Duration {
	seconds := expiry
	for _, h := range res.GetHeaders("Contact") {
		if c, is := h.(*sip.ContactHeader); is && c.Address.Host == ours.Host && c.Address.Port == ours.Port {
			seconds = c.Params.GetOr("expires", seconds)
		}
	}
	d, err := time.ParseDuration(seconds + "s")
	if err != nil {
		return time.Hour
	}
	return d
}

func (l *Line) newRegister(regID int, server netip.AddrPort) *sip.Request {
	l.mu.Lock()
	defer l.mu.Unlock()
	f, d := l.flows[regID-1], l.phone.newDialog(l.account.User, l.account.User, server)
	d.from, d.target.User = d.to, ""
	if f.dialog.id != "" {
		d.id, d.cseq = f.dialog.id, f.dialog.cseq
	}
	r := d.newRequest(sip.REGISTER)
	f.dialog = d
	r.AppendHeader(sip.NewHeader("Expires", expiry))
	l.account.askForPush(r)
	switch {
	case l.instance != "":
		r.Contact().Params = sip.HeaderParams{{K: "+sip.instance", V: `"<` + l.instance + `>"`}, {K: "reg-id", V: fmt.Sprint(regID)}}
		r.AppendHeader(sip.NewHeader("Supported", "outbound, path"))
	case l.phone.options.Proxy.IsValid():
		r.AppendHeader(sip.NewHeader("Supported", "path"))
	}
	return r
}

// Registrars returns the server of each flow, or the zero value for a flow whose connection has closed.
func (l *Line) Registrars() []netip.AddrPort {
	l.mu.Lock()
	defer l.mu.Unlock()
	servers := make([]netip.AddrPort, len(l.flows))
	for i, f := range l.flows {
		if f.conn == nil || f.conn.open.Err() == nil {
			servers[i] = f.server
		}
	}
	return servers
}

// AwaitRegistrar waits until a flow is registered at a server.
func (l *Line) AwaitRegistrar(ctx context.Context, server netip.AddrPort) error {
	for look := time.Tick(lookEvery); !slices.Contains(l.Registrars(), server); {
		select {
		case <-look:
		case <-ctx.Done():
			return fmt.Errorf("wait until %s is registered at %v, not %v: %w", l.Account().User, server, l.Registrars(), context.Cause(ctx))
		}
	}
	return nil
}

// maintain refreshes a flow, and recovers it whenever its connection closes (RFC 5626 section 4.5), until ctx ends.
func (l *Line) maintain(ctx context.Context, regID int, servers []netip.AddrPort) error {
	f, a := l.flows[regID-1], l.Account()
	for failed := false; ctx.Err() == nil; {
		l.mu.Lock()
		conn, first, lifetime := f.conn, slices.Index(servers, f.server), f.expiry
		l.mu.Unlock()
		var closed <-chan struct{}
		var due <-chan time.Time
		if a.Reconnect && conn != nil {
			closed = conn.open.Done()
		}
		if a.Refresh {
			due = time.After(max(lifetime*4/5, time.Second))
		}
		if !failed {
			select {
			case <-ctx.Done():
				return nil
			case <-f.moved:
				continue
			case <-due:
			case <-closed:
				first++
			}
		}
		if failed = len(f.moved) == 0 && !l.reconnect(ctx, regID, servers, max(first, 0)); !failed {
			continue
		}
		select {
		case <-time.After(reconnectPause):
		case <-ctx.Done():
		}
	}
	return nil
}

// reconnect tries each server once, except that of the other flow.
func (l *Line) reconnect(ctx context.Context, regID int, servers []netip.AddrPort, first int) bool {
	for i := range servers {
		server := servers[(first+i)%len(servers)]
		if at := slices.Index(l.Registrars(), server); at >= 0 && at != regID-1 {
			continue
		}
		attempt, cancel := context.WithTimeout(ctx, registerTimeout)
		err := l.RegisterAt(attempt, regID, server)
		cancel()
		if err == nil {
			return true
		}
		if errors.Is(err, context.DeadlineExceeded) { // the next round must not wait for TCP's backoff
			l.phone.Disconnect(l.phone.firstHop(server))
		}
		l.phone.options.Log.Debug("flow recovery failed", "server", server, "error", err)
	}
	return false
}
