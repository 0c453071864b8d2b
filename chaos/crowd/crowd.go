package crowd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/chaos/crowd/signature"
	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
)

// Seat is a caller's location, destination and role.
type Seat struct {
	Site, Node string
	Endpoint   endpoint.Kind
	Target     netip.AddrPort // the node's SIP address for that kind
	Number     string         // to dial
	Code       string         // the access code, sent with a final #. Empty: no digits
	// Room identifies the room across its codes, and names it in the history; empty: this is its only code.
	Room string
	Role history.Role // granted by the code
	// Video makes the caller a video phone.
	Video bool
}

// Options configures the callers' phones.
type Options struct {
	// Phone returns the options for the phone of all callers of a kind at a location. They must have Listen.
	Phone func(ctx context.Context, location string, kind endpoint.Kind) (caller.Options, error)
	// MediaTimeout is how long a caller waits for a silent node before it hangs up; 0: 30 s.
	MediaTimeout time.Duration
	Log          hclog.Logger
}

// Crowd are the callers of a run.
type Crowd struct {
	options   Options
	speaking  *wheel
	listening *wheel
	parts     errgroup.Group
	ctx       context.Context // of all parts
	stop      context.CancelFunc

	mu         sync.Mutex
	closed     time.Time // zero: still open
	phones     map[phoneKey]*caller.Phone
	rooms      map[string]*room
	callers    []*Caller
	left       []leaver // former callers that still hold a signature, in order of leaving
	signatures *signature.Registry

	handsets   int // members that groups have had
	recordings map[int]signature.Pair
}

type phoneKey struct {
	location string
	kind     endpoint.Kind
}

type leaver struct {
	*Caller
	at time.Time
}

// New makes an empty crowd.
func New(o Options) (*Crowd, error) {
	o.MediaTimeout = cmp.Or(o.MediaTimeout, 30*time.Second)
	c := &Crowd{options: o, phones: map[phoneKey]*caller.Phone{}, rooms: map[string]*room{}, signatures: signature.NewRegistry(1),
		recordings: map[int]signature.Pair{}}
	c.ctx, c.stop = context.WithCancel(context.Background())
	speaker := newSpeaker()
	// Each part wakes this process, and its packets wake the WAN and the nodes. For a few dozen calls that costs more than their audio.
	c.speaking = newWheel(frame, 5, speaker.speak, speaker.flush)
	c.listening = newWheel(look, 4, newListener(c).listen, func() {})
	c.parts.Go(func() error {
		defer speaker.close()
		return c.speaking.run(c.ctx)
	})
	c.parts.Go(func() error { return c.listening.run(c.ctx) })
	return c, nil
}

// Close drops all calls without a BYE. Calls in progress have no end in the history.
func (c *Crowd) Close() error {
	c.mu.Lock()
	if !c.closed.IsZero() {
		c.mu.Unlock()
		return nil
	}
	c.closed = time.Now()
	c.mu.Unlock()
	c.stop()
	err := c.parts.Wait()
	for _, p := range c.phones { // there are no new ones any more, nor new callers
		err = errors.Join(err, p.Close())
	}
	for _, who := range c.callers {
		who.over()
	}
	return err
}

// Call dials, sends the access code, and returns when the caller hears its room, or is assumed to have joined a silent one. It hangs up if
// ctx ends first. The history records the call in any case.
func (c *Crowd) Call(ctx context.Context, s Seat) (*Caller, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(c.ctx, func() { cancel(net.ErrClosed) })()

	phone, err := c.phone(ctx, s.Site, s.Endpoint)
	if err != nil {
		return nil, err
	}
	who, err := c.seat(s)
	if err != nil {
		return nil, err
	}
	voice := caller.NewVoice(who.pair.Loop())
	var call *caller.Call
	keys := s.Code
	if keys != "" {
		keys += "#"
	}
	if err = voice.Press(keys); err == nil {
		call, err = c.dial(ctx, phone, who)
	}
	if err != nil {
		who.fail(err, ctx.Err() != nil)
		c.gone(who, time.Now())
		return nil, fmt.Errorf("call %d to %s: %w", who.id, s.Node, err)
	}
	if keys == "" {
		who.keyed(time.Now())
	}
	if err := c.connect(who, call, voice); err != nil {
		c.hangUp(call)
		who.fail(err, false)
		c.gone(who, time.Now())
		return nil, fmt.Errorf("call %d to %s: %w", who.id, s.Node, err)
	}
	if err := who.await(ctx); err != nil {
		who.HangUp()
		return nil, fmt.Errorf("call %d to %s: wait until it hears room %s: %w", who.id, s.Node, who.room.name, err)
	}
	return who, nil
}

// connect hands the audio of an answered call to the wheels.
func (c *Crowd) connect(who *Caller, call *caller.Call, voice *caller.Voice) error {
	audio, err := takeOver(call.Media(), 2)
	if err != nil {
		return err
	}
	now := time.Now()
	who.answer(call, now)
	voice.Use(call.Codec())
	l := &callAudio{caller: who, call: call, voice: voice, audio: audio, codec: call.Codec(), last: now}
	c.speaking.add(l)
	c.listening.add(l)
	return nil
}

// seat gives a caller its number, its signature and its place.
func (c *Crowd) seat(s Seat) (*Caller, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.closed.IsZero() {
		return nil, fmt.Errorf("call from %s: %w", s.Site, net.ErrClosed)
	}
	c.forget(time.Now().Add(-signatureRetention))
	id, name := len(c.callers)+1, cmp.Or(s.Room, s.Code)
	pair, free := c.signatures.Assign(id, name)
	if !free {
		return nil, fmt.Errorf("call %d: there are more callers than signatures", id)
	}
	if c.rooms[name] == nil {
		c.rooms[name] = &room{name: name}
	}
	who := &Caller{crowd: c, seat: s, pair: pair, room: c.rooms[name], id: id, joined: make(chan struct{}), ended: make(chan struct{}),
		record: history.Call{ID: id, From: fmt.Sprintf("4969%07d", id), Site: s.Site, Node: s.Node, Room: name, Role: s.Role, Dialed: time.Now()}}
	who.record.Video, who.record.Endpoint = s.Video, string(s.Endpoint)
	who.over = sync.OnceFunc(func() { close(who.ended) })
	c.callers = append(c.callers, who)
	who.room.enter(who)
	return who, nil
}

// phone is the one of a kind at a location.
func (c *Crowd) phone(ctx context.Context, site string, kind endpoint.Kind) (*caller.Phone, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.closed.IsZero() {
		return nil, fmt.Errorf("call from %s: %w", site, net.ErrClosed)
	}
	key := phoneKey{site, kind}
	if p := c.phones[key]; p != nil {
		return p, nil
	}
	options, err := c.options.Phone(ctx, site, kind)
	if err != nil {
		return nil, err
	}
	options.Log = c.options.Log
	p, err := caller.Open(options)
	if err != nil {
		return nil, fmt.Errorf("open the phone of %s: %w", site, err)
	}
	c.phones[key] = p
	return p, nil
}

// Calls returns all callers' records so far, ordered by ID.
func (c *Crowd) Calls() []history.Call {
	c.mu.Lock()
	callers, now := c.callers[:len(c.callers):len(c.callers)], c.closed
	c.mu.Unlock()
	if now.IsZero() {
		now = time.Now()
	}
	calls := make([]history.Call, 0, len(callers))
	for _, who := range callers {
		calls = append(calls, who.snapshot(now))
	}
	return calls
}

// whose identifies the owners of unexpected tones in a room.
func (c *Crowd) whose(strange, present signature.Set, room string) []int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.signatures.Identify(strange, present, room)
}

// byeFor is how long a BYE is repeated.
const byeFor = 10 * time.Second

// hangUp ends a call, and has the BYE repeated until it is answered.
func (c *Crowd) hangUp(call *caller.Call) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.closed.IsZero() {
		return
	}
	c.parts.Go(func() error {
		ctx, cancel := context.WithTimeout(c.ctx, byeFor)
		defer cancel()
		if err := call.HangUp(ctx); err != nil {
			c.options.Log.Debug("no answer to the BYE", "call", call.ID(), "error", err)
		}
		return nil
	})
}

// gone notes that a caller has left.
func (c *Crowd) gone(who *Caller, at time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.left = append(c.left, leaver{who, at})
}

// forget releases the signatures of callers who left before a time. The lock is held.
func (c *Crowd) forget(before time.Time) {
	for len(c.left) > 0 && c.left[0].at.Before(before) {
		who := c.left[0]
		who.room.leave(who.Caller)
		c.signatures.Release(who.id)
		c.left = c.left[1:]
	}
}
