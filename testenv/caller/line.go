package caller

import (
	"cmp"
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
	Login          string // the digest user name, if it is not User
	Tone           int    // that the user sends in every call, in Hz
	// Apart is as in Dial, for all its calls.
	Apart bool
	// Talks lets the node answer a call that rings, by a NOTIFY of the event talk.
	Talks bool

	// Flows is 1 or 2 to register with +sip.instance and reg-id (RFC 5626): reg-id 1 at Server, and 2 at the first of Backups.
	// 0: a plain registration at Server.
	Flows int
	// Backups follow Server in the phone's list of servers.
	Backups []netip.AddrPort
	// Reconnect registers a flow at the next server of the list that works, when its TCP or TLS connection closes.
	Reconnect bool
	// Refresh registers a flow again before the granted time is over: at its server, or else at the next of the list that works.
	Refresh bool
	// PushApp is a pn-param. The line then answers 430, like a proxy that has lost its flow, until [Line.Wake] announces the call.
	PushApp string
}

func (a Account) login() string { return cmp.Or(a.Login, a.User) }

// Line is a phone's registration for one user.
type Line struct {
	phone    *Phone
	ringing  chan *Call
	inbox    inbox
	instance string  // the URN of +sip.instance; empty for a plain registration
	flows    []*flow // by reg-id, from 1
	abandon  context.CancelFunc

	mu      sync.Mutex
	account Account
	sleep   sleep
}

// Gateway takes the calls for any number that no registered line has, as a carrier's gateway does. It does not register. The account
// is for the tone and for outgoing calls.
func (p *Phone) Gateway(a Account) *Line {
	l := &Line{phone: p, account: a, ringing: make(chan *Call, maxRinging), abandon: func() {}}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.gateway = l
	return l
}

// Account returns the line's current configuration.
func (l *Line) Account() Account {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.account
}

// Abandon stops refreshing and recovering a registration with invalid credentials.
func (l *Line) Abandon() { l.abandon() }

// Use sends new calls and subscriptions to another node, as a phone does with its next SRV record. It does not register there.
func (l *Line) Use(server netip.AddrPort) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.account.Server = server
}

// Call dials as the user: see [Phone.Call].
func (l *Line) Call(ctx context.Context, number string) (*Call, error) {
	a := l.Account()
	return l.phone.Call(ctx, a.dial(a.Server, number))
}

func (a Account) dial(to netip.AddrPort, number string) Dial {
	return Dial{To: to, Number: number, From: a.User, Tone: a.Tone, Apart: a.Apart,
		User: a.login(), Password: a.Password, outbound: a.Flows > 0}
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

// ring takes a new INVITE. Only [Phone.take] calls it.
func (l *Line) ring(r *sip.Request, from netip.AddrPort) {
	if l.sleepsThrough(r) {
		l.phone.send(from, response(r, 430, "Flow Failed", "").String())
		return
	}
	offer, err := understand(r.Body(), l.phone.options.Codec)
	if err != nil {
		l.phone.send(from, response(r, 488, "Not Acceptable Here", "").String())
		return
	}
	if len(l.ringing) == cap(l.ringing) {
		l.phone.send(from, response(r, 486, "Busy Here", "").String())
		return
	}
	a := l.Account()
	c, err := l.phone.newCall(a.dial(from, r.From().Address.User))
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
