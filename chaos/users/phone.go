package users

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/model"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/chaos/system"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/pcap"
)

const (
	// signInTimeout is how long new users may take to be known at all nodes.
	signInTimeout  = time.Minute
	requestTimeout = 10 * time.Second
	// sessionRefresh is far shorter than that of a real phone, so that refreshes meet faults.
	sessionRefresh = 5 * time.Second
)

// phone is an endpoint. The episode that has reserved it is its only user, unless it is a bulk gateway.
type phone struct {
	model.Endpoint
	player   *Player
	nodes    []system.Node // that it can reach, its own first
	location string        // as in Options
	password string
	renamed  int
	pushApp  string // empty unless it sleeps
	device   *caller.Phone
	line     *caller.Line

	lamps     []lamp
	pastLamps []history.Lamp
	// mailboxUnknown is set after an episode that may have left a message behind.
	mailboxUnknown bool
	// unknownKeys are the verbs of those that an episode may have left on.
	unknownKeys []model.Verb
}

type lamp struct {
	history.Lamp
	subscription *caller.Subscription
}

func newPhone(p *Player, e model.Endpoint) *phone {
	k := &phone{Endpoint: e, player: p, password: rand.Text()}
	for _, site := range p.System.Sites() {
		nodes := site.Reachable(k.kind())
		if i := slices.IndexFunc(nodes, func(n system.Node) bool { return n.Name == e.Node }); i >= 0 {
			k.nodes = slices.Concat(nodes[i:], nodes[:i])
		}
	}
	if e.Bulk {
		return k
	}
	k.location = p.Location
	for _, site := range p.System.Sites() {
		if len(k.nodes) > 0 && site.Name == p.Standby[scenario.SiteOf(e.Node)] {
			k.nodes = append(k.nodes, site.Reachable(k.kind())...)
		}
	}
	return k
}

func (k *phone) kind() endpoint.Kind { return endpoint.Kind(k.Via) }

func (k *phone) open(ctx context.Context) error {
	if len(k.nodes) == 0 {
		return fmt.Errorf("a %s endpoint cannot reach node %s", k.Via, k.Node)
	}
	o, err := k.player.System.Phone(ctx, cmp.Or(k.From, k.location, scenario.SiteOf(k.Node)), k.kind())
	if err != nil {
		return err
	}
	o.Log, o.LateOffer, o.EventType = k.player.Log, k.LateOffer, k.EventType
	if k.PCMA {
		o.Codec = pcap.PCMA
	}
	if k.SessionTimer {
		o.SessionRefresh = sessionRefresh
	}
	device, err := caller.Open(o)
	if err == nil {
		k.device = device
	}
	return err
}

// signIn registers a user, and subscribes to two colleagues with their mailboxes, a park slot and its own mailbox.
func (k *phone) signIn(ctx context.Context) error {
	p := k.player
	if !k.IsUser() {
		k.line = k.device.Gateway(caller.Account{User: p.outsideNumber(k.Name), Apart: true})
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, signInTimeout)
	defer cancel()
	err := retry(ctx, func() error { return k.register(ctx) })
	if err == nil && k.pushApp != "" {
		err = p.push.putToSleep(ctx, k)
	}
	colleagues := slices.DeleteFunc(slices.Clone(p.plan.Endpoints), func(e model.Endpoint) bool { return e.Customer != k.Customer })
	own := slices.Index(colleagues, k.Endpoint)
	subscribe := func(kind history.LampKind, of, event, target string) {
		if err != nil {
			return
		}
		l := lamp{Lamp: history.Lamp{Phone: k.Name, Kind: kind, Of: of}}
		if err = retry(ctx, func() (err error) { l.subscription, err = k.line.Subscribe(ctx, event, target); return err }); err == nil {
			k.lamps = append(k.lamps, l)
		}
	}
	for n := 1; n <= min(2, len(colleagues)-1); n++ {
		other := colleagues[(own+n)%len(colleagues)].Name
		subscribe(history.BusyLamp, other, caller.DialogEvent, p.extension(other))
		if p.hasKeys && p.endpoints[other].Mailbox {
			subscribe(history.MessageLamp, other, caller.MessageEvent, p.extension(other))
		}
	}
	subscribe(history.SlotLamp, slot(own%parkSlots), caller.DialogEvent, slot(own%parkSlots))
	if k.Mailbox {
		subscribe(history.MessageLamp, k.Name, caller.MessageEvent, p.username(k.Name, k.renamed))
	}
	if err != nil {
		return fmt.Errorf("set up the phone of %s: %w", k.Name, err)
	}
	return nil
}

func (k *phone) register(ctx context.Context) error {
	a := caller.Account{User: k.player.username(k.Name, k.renamed), Password: k.password, Apart: true, Refresh: true, PushApp: k.pushApp,
		Reconnect: k.kind() == endpoint.TCP || k.kind() == endpoint.TLS}
	nodes := k.candidates()
	for _, n := range nodes[1:] {
		a.Backups = append(a.Backups, n.Target(k.kind()))
	}
	a.Server = nodes[0].Target(k.kind())
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	line, err := k.device.Register(ctx, a)
	if err == nil {
		k.line = line
	}
	return err
}

// restart is a phone that has been given its user's new name.
func (k *phone) restart(ctx context.Context) error {
	if err := k.device.Close(); err != nil {
		return err
	}
	if err := k.open(ctx); err != nil {
		return err
	}
	return k.signIn(ctx)
}

// candidates are the nodes in the order in which it tries them. Those that are out come last, as if it probed them with OPTIONS.
func (k *phone) candidates() (nodes []system.Node) {
	var out []system.Node
	for _, n := range k.nodes {
		if k.player.Out(n.Name) {
			out = append(out, n)
		} else {
			nodes = append(nodes, n)
		}
	}
	return append(nodes, out...)
}

// dial moves on to the next node after a 503 (RFC 3263 section 4.3). A bulk gateway does not, so that its refusals count.
func (k *phone) dial(ctx context.Context, d caller.Dial, at func(node string)) (c *caller.Call, err error) {
	for _, n := range k.candidates() {
		at(n.Name)
		d.To = n.Target(k.kind())
		c, err = k.device.Call(ctx, d)
		if refused, is := errors.AsType[*caller.Refused](err); !is || refused.Status != 503 || k.Bulk {
			break
		}
	}
	return c, err
}

// closeLamps moves the lamps to the history. It leaves out the NOTIFYs that the phone has refused, or has ignored for their version.
func (k *phone) closeLamps() {
	for _, l := range k.lamps {
		var version uint32
		for _, n := range l.subscription.Notifications() {
			if n.Status != 200 || n.Lamp == "" || l.Kind != history.MessageLamp && len(l.Shown) > 0 && n.Version <= version {
				continue
			}
			version = n.Version
			node := system.NodeAt(k.player.System.Sites(), n.From.Addr().String())
			l.Shown = append(l.Shown, history.Show{At: n.At, Light: model.Light(n.Lamp), Node: node})
		}
		l.Until = time.Now()
		k.pastLamps = append(k.pastLamps, l.Lamp)
	}
	k.lamps = nil
}

func (k *phone) unsubscribe(ctx context.Context) {
	lamps, first := k.lamps, len(k.pastLamps)
	k.closeLamps()
	var ending sync.WaitGroup
	defer ending.Wait()
	for i, l := range lamps {
		ending.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, requestTimeout)
			defer cancel()
			if err := l.subscription.Unsubscribe(ctx); err != nil {
				k.pastLamps[first+i].Failure = err.Error()
			}
		})
	}
}
