package office

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/chaos/system"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// The office's settings, which whoever provisions it must make.
const (
	RingTime     = 3 * time.Second
	GreetingTime = 2 * time.Second
)

// The tones of the customer's music and of the mailboxes' greeting, in Hz.
var (
	MusicTone    = int(tone.Caller(0))
	GreetingTone = int(tone.Caller(1))
)

// Staff are the parties that are SIP users.
var Staff = history.Parties[1:]

// Plan is a day, and what has been provisioned for it.
type Plan struct {
	scenario.Day
	Number string // rings the receptionist
	Slot   string
	Users  map[history.Party]User
}

// User is a SIP user.
type User struct{ Name, Password, Extension string }

// Options connect the phones to a run.
type Options struct {
	System system.System
	// Out reports whether a node takes no calls.
	Out func(node string) bool
	Say func(format string, args ...any)
	Log hclog.Logger
}

// Office is the phones of all days.
type Office struct {
	Options
	days    []*day
	stop    context.CancelFunc
	working sync.WaitGroup
}

// desk is the phone of a party.
type desk struct {
	*caller.Phone
	site system.Site
	node int // of the site, at which it dials
	tone int
	line *caller.Line // nil for the outside caller
	call *caller.Call // the latest
}

// lamp is a key of a phone.
type lamp struct {
	*caller.Subscription
	phone history.Party
	key   history.Key
}

const (
	// openTimeout is how long new users may take to be known at all nodes.
	openTimeout    = time.Minute
	requestTimeout = 10 * time.Second
)

// Open registers the phones, and subscribes to their lamps. The office must be closed.
func Open(ctx context.Context, plans []Plan, options Options) (*Office, error) {
	ctx, cancel := context.WithTimeout(ctx, openTimeout)
	defer cancel()
	o := &Office{Options: options, stop: func() {}}
	for i, plan := range plans {
		d := &day{office: o, Plan: plan, desks: map[history.Party]*desk{}, giveUp: func() {}}
		d.seen = history.Day{Name: plan.Name, Number: plan.Number, Sites: map[history.Party]string{}}
		o.days = append(o.days, d)
		for _, party := range history.Parties {
			if err := d.open(ctx, party, toneOf(party, i)); err != nil {
				return nil, errors.Join(fmt.Errorf("set up the phone of the %s of %s: %w", party, plan.Name, err), o.Close())
			}
		}
	}
	return o, nil
}

// toneOf gives the callers of neighbouring days different tones, so that a wrong slot or mailbox is noticed.
func toneOf(party history.Party, day int) int {
	if party == history.Outsider {
		return int(tone.Caller(5 + day%4))
	}
	return int(tone.Caller(2 + slices.Index(Staff, party)))
}

func (d *day) open(ctx context.Context, party history.Party, hz int) (err error) {
	sys, k := d.office.System, &desk{tone: hz}
	for _, site := range sys.Sites() {
		if i := slices.IndexFunc(site.Nodes, func(n system.Node) bool { return n.Name == d.Phones[party] }); i >= 0 {
			k.site, k.node = site, i
		}
	}
	options, err := sys.Phone(ctx, k.site.Name, endpoint.UDP)
	if err != nil {
		return err
	}
	options.Log = d.office.Log
	if k.Phone, err = caller.Open(options); err != nil {
		return err
	}
	d.desks[party], d.seen.Sites[party] = k, k.site.Name
	if party == history.Outsider {
		return nil
	}
	user := d.Users[party]
	account := caller.Account{Server: k.site.Nodes[k.node].SIP, User: user.Name, Password: user.Password, Tone: hz}
	if k.line, err = retry(ctx, func() (*caller.Line, error) { return k.Register(ctx, account) }); err != nil {
		return err
	}
	subscribe := func(key history.Key, event, target string) error {
		s, err := retry(ctx, func() (*caller.Subscription, error) { return k.line.Subscribe(ctx, event, target) })
		d.lamps = append(d.lamps, lamp{s, party, key})
		return err
	}
	err = subscribe(history.SlotKey, caller.DialogEvent, d.Slot)
	for _, other := range Staff {
		if other != party {
			err = errors.Join(err, subscribe(history.Key(other), caller.DialogEvent, d.Users[other].Extension))
		}
	}
	if party == history.Owner {
		err = errors.Join(err, subscribe(history.MessageKey, caller.MessageEvent, account.User))
	}
	return err
}

// retry repeats a request until it succeeds or ctx ends.
func retry[T any](ctx context.Context, request func() (T, error)) (T, error) {
	for {
		result, err := request()
		if err == nil || !sleep(ctx, time.Second) {
			return result, err
		}
	}
}

// sleep returns false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}

// Start begins all days. The times of their steps count from began.
func (o *Office) Start(ctx context.Context, began time.Time) {
	ctx, o.stop = context.WithCancel(ctx)
	for _, d := range o.days {
		o.working.Go(func() { d.work(ctx, began) })
	}
}

// Wait returns when all days are over, and their calls have ended.
func (o *Office) Wait() { o.working.Wait() }

// Seen ends the subscriptions, and returns the history. Call it after Wait.
func (o *Office) Seen(ctx context.Context) *history.Office {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	seen := &history.Office{Until: time.Now()}
	var ending sync.WaitGroup
	for _, d := range o.days {
		d.seen.Lamps = make([]history.Lamp, len(d.lamps))
		for i, l := range d.lamps {
			d.seen.Lamps[i] = history.Lamp{Phone: l.phone, Key: l.key, Shown: o.shown(l)}
			ending.Go(func() {
				if err := l.Unsubscribe(ctx); err != nil {
					d.seen.Lamps[i].Failure = err.Error()
				}
			})
		}
		seen.Days = append(seen.Days, d.seen)
	}
	ending.Wait()
	return seen
}

// shown leaves out the NOTIFYs that the phone has refused, or has ignored for their version.
func (o *Office) shown(l lamp) (all []history.Show) {
	var version uint32
	for _, n := range l.Notifications() {
		if n.Status != 200 || n.Lamp == "" || l.key != history.MessageKey && len(all) > 0 && n.Version <= version {
			continue
		}
		version = n.Version
		all = append(all, history.Show{At: n.At, Light: history.Light(n.Lamp), Node: o.nodeAt(n.From)})
	}
	return all
}

func (o *Office) nodeAt(address netip.AddrPort) string {
	for _, site := range o.System.Sites() {
		for _, n := range site.Nodes {
			if n.SIP == address || n.TCP.IsValid() && n.TCP == address {
				return n.Name
			}
		}
	}
	return address.String()
}

// Close stops the days, and closes the phones.
func (o *Office) Close() (err error) {
	o.stop()
	o.working.Wait()
	for _, d := range o.days {
		for _, k := range d.desks {
			err = errors.Join(err, k.Close())
		}
	}
	return err
}
