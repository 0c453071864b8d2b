package caller

import (
	"context"
	"fmt"
	"net/netip"
	"sync"

	"github.com/emiago/sipgo/sip"
)

// expiry is the lifetime in seconds that registrations and subscriptions ask for.
const expiry = "3600"

const maxRinging = 16

// Account is a SIP user, as it is configured in a phone.
type Account struct {
	Server         netip.AddrPort
	User, Password string
	Tone           int // that the user sends in every call, in Hz
	// Talks lets the node answer a call that rings, by a NOTIFY of the event talk.
	Talks bool
}

// Line is a phone's registration for one user.
type Line struct {
	phone   *Phone
	ringing chan *Call
	inbox   inbox

	mu      sync.Mutex
	account Account
}

// Register registers the phone for a user, once, for an hour.
func (p *Phone) Register(ctx context.Context, a Account) (*Line, error) {
	l := &Line{phone: p, account: a, ringing: make(chan *Call, maxRinging)}
	p.mu.Lock()
	p.lines[a.User] = l
	p.mu.Unlock()
	d := newDialog(p.local, a.User, a.User, a.Server)
	d.from, d.target.User = d.to, ""
	_, err := p.authorized(ctx, a.User, a.Password, func() (*sip.Request, netip.AddrPort) {
		r := d.newRequest(sip.REGISTER)
		r.AppendHeader(sip.NewHeader("Expires", expiry))
		return r, a.Server
	})
	if err != nil {
		return nil, fmt.Errorf("register %s: %w", a.User, err)
	}
	return l, nil
}

// Account returns the line's current configuration.
func (l *Line) Account() Account {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.account
}

// Use sends new calls and subscriptions to another node, as a phone does with its next SRV record. It does not register there.
func (l *Line) Use(server netip.AddrPort) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.account.Server = server
}

// Call dials as the user: see [Phone.Call].
func (l *Line) Call(ctx context.Context, number string) (*Call, error) {
	a := l.Account()
	return l.phone.Call(ctx, Dial{To: a.Server, Number: number, From: a.User, Tone: a.Tone, User: a.User, Password: a.Password})
}

// Ringing waits for the next incoming call that has not been cancelled.
func (l *Line) Ringing(ctx context.Context) (*Call, error) {
	for {
		select {
		case c := <-l.ringing:
			if !c.hasEnded() {
				return c, nil
			}
		case <-ctx.Done():
			return nil, fmt.Errorf("wait until the phone of %s rings: %w", l.Account().User, context.Cause(ctx))
		}
	}
}

// ring takes a new INVITE. Only the phone's reader calls it.
func (l *Line) ring(r *sip.Request, from netip.AddrPort) {
	offer, err := understand(r.Body())
	if err != nil {
		l.phone.send(from, response(r, 488, "Not Acceptable Here", "").String())
		return
	}
	if len(l.ringing) == cap(l.ringing) {
		l.phone.send(from, response(r, 486, "Busy Here", "").String())
		return
	}
	a := l.Account()
	c, err := l.phone.newCall(Dial{To: from, Number: r.From().Address.User, From: a.User, Tone: a.Tone, User: a.User, Password: a.Password})
	if err != nil {
		l.phone.send(from, response(r, 500, "Server Internal Error", "").String())
		return
	}
	c.receive(r, from, offer, a.Talks)
	if err := l.phone.add(c); err != nil {
		c.media.Close()
		return
	}
	l.phone.send(from, c.incoming.response)
	l.ringing <- c
}
