package callflow

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/app/bridge"
	"github.com/conclave-voice/conclave/callflow/app/callback"
	"github.com/conclave-voice/conclave/callflow/app/conferencing"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/intake"
	"github.com/conclave-voice/conclave/callflow/ivr/dialogue"
	"github.com/conclave-voice/conclave/callflow/leg"
	"github.com/conclave-voice/conclave/callflow/notifier"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/jambonz"
	"github.com/conclave-voice/conclave/jambonz/program"
	"github.com/conclave-voice/conclave/jambonz/sounds"
	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/engine"
	"github.com/conclave-voice/conclave/media/link"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/office/park"
	"github.com/conclave-voice/conclave/office/pickup"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/sip/ladder"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/testenv/loopback"
)

// testNode is one node of a pair.
type testNode struct {
	userSettings
	engine *Engine
	host   *conference.Host
	sip    *signaling.Endpoint
	media  *engine.Engine
	ports  *sockets.Ports
	voices *link.Hub

	control   *jambonz.Application
	routes    *trunk.RouteTable
	catalogue *faultyCatalogue
	lastLeg   atomic.Pointer[focusLeg]

	firstPort uint16 // of testPorts
}

// testPorts is how many a node has for audio.
const testPorts = 100

// logger is that of a node. A test that has failed shows what was written.
func (p *pair) logger(name string) hclog.Logger {
	var mu sync.Mutex
	var text strings.Builder
	p.Cleanup(func() {
		mu.Lock()
		defer mu.Unlock()
		if p.Failed() {
			p.Logf("the log of node %s:\n%s", name, &text)
		}
	})
	return hclog.New(&hclog.LoggerOptions{Name: name, Level: hclog.Debug, Output: &text, Mutex: &mu})
}

// start runs a node until the test ends.
func (p *pair) start(name string, prompts *prompt.Library, settings []nodeSetting) {
	clock, logger := clockwork.NewRealClock(), p.logger(name)
	place := store.Place{Site: "here", Node: name}
	first := uint16(loopback.Ports(p, testPorts))
	ports, err := sockets.NewPorts(netip.MustParseAddr("127.0.0.1"), first, first+testPorts-1)
	p.must(err)
	challenger, err := screening.NewChallenger(screening.DefaultChallengerConfig("test"), clock)
	p.must(err)
	guard, err := screening.NewGuard(screening.DefaultGuardConfig(), clock)
	p.must(err)
	n, messages := &testNode{media: engine.New(1), ports: ports, firstPort: first}, ladder.NewTracker(name, clock)
	p.nodes[name] = n
	bill := billing.NewService(p.asked, p.policy, clock, logger)
	hosting := conference.Config{Place: place, Incarnation: 1, Engine: n.media, Store: p.store, Prompts: prompts, Clock: clock, Logger: logger,
		CallOut: func(want conference.CallOut) { n.engine.Dialer.CallOut(want) }}
	if !p.old {
		conn, err := ports.OpenLinks()
		p.must(err)
		n.voices = link.NewHub(link.Config{Conn: conn, Address: conn.Addr(), Now: n.media.Now, Logger: logger,
			SameSite: func(string) bool { return true },
			Greet: func(_ context.Context, node string, ours link.Terms) (link.Terms, error) {
				there := store.Place{Site: "here", Node: node[len("here/"):]}
				if err := (from{p, place}).reach(there); err != nil {
					return link.Terms{}, err
				}
				return p.nodes[there.Node].voices.AnswerGreeting("here/"+name, ours)
			},
			RequestRelay: func(_ context.Context, node, of string) error {
				return p.nodes[node[len("here/"):]].voices.Relay("here/"+name, of)
			}})
		hosting.Voices = n.voices
		hosting.Notify = func(_ context.Context, node store.Place, news conference.Update) error {
			if err := (from{p, place}).reach(node); err != nil {
				return err
			}
			if name == "b" && p.hushed.Load() {
				return context.DeadlineExceeded
			}
			return p.nodes[node.Node].host.ApplyUpdate(place, news)
		}
		p.run(n.voices.Run)
	}
	n.host = conference.NewHost(hosting)
	n.catalogue = &faultyCatalogue{Catalogue: p.store}
	n.routes = trunk.NewRouteTable(p.store, clock)
	others := from{p, place}
	stream := events.New(events.Config{Site: place.Site, Clock: clock, Logger: logger})
	p.run(stream.Run)
	waiting := intake.NewQueue(p.busy.Load, hclog.NewNullLogger()) // it does not run, so calls wait for ever
	config := Config{
		Place: place, Incarnation: 1, Clock: clock, Logger: logger, MediaTimeout: mediaTimeout,
		Catalogue: n.catalogue, Billing: bill, Locator: p, Host: n.host, Prompts: prompts,
		Trunks: others, Carriers: trunk.NewCarrierHealth(n.routes, nil, func() (int, int) { return 0, 1 }, clock, logger),
		Tracing: call.Tracing{Store: p.store, Messages: messages, Events: stream},
		Legs: leg.Config{
			Registry: codec.Standard(), Ports: ports, Media: n.media,
			Dial: func(ctx context.Context, r signaling.DialRequest, h signaling.DialogHandler) (*signaling.Dialog, []byte, error) {
				return p.dialFrom(ctx, n, r, h)
			},
			Restore: func(ctx context.Context, st signaling.DialogState, h signaling.DialogHandler) (*signaling.Dialog, error) {
				return n.sip.Restore(ctx, st, h)
			},
			Terminate: func(ctx context.Context, invite signaling.PendingInvite) error { return n.sip.Terminate(ctx, invite) },
		},
		Admission: Admission{Realm: "test", Challenger: challenger, Guard: guard, Applications: p.store, Intake: waiting,
			Refuses: func() string {
				if name == "b" && p.full.Load() {
					return "it is full"
				}
				return ""
			}},
		Cluster: Cluster{Foci: others, Links: n.voices, InviteTokens: p.proofs, Replication: call.Replication{
			Custody: keeper{p.site, name}, Leaderless: p.unled.Load,
			TakeoverWithin: p.takeoverWithin,
			Began:          func(of store.Place, _ int64) (time.Time, bool) { return p.began, of == place || !p.strangers.Load() },
			Run: func(store.Place, int64) call.NodeRun {
				return call.NodeRun{Heard: *cmp.Or(p.lastHeard.Load(), new(time.Now()))}
			},
			Heartbeat: func(store.Place, int64) time.Time { return time.Time{} }, Timeout: 5 * time.Second,
		}},
	}
	config.Cluster.HangupsSupported = func() bool { return !p.old }
	for _, s := range settings {
		if s.node == name && s.apply != nil {
			s.apply(&config)
		}
	}
	n.engine = New(config)
	n.register(p.store)
	p.must(n.registerUserSettings(p.store))
	addr := loopback.Address(loopback.Ports(p, 2))
	listening := signaling.Config{
		Listen: []signaling.ListenAddr{{Network: "udp", Addr: addr}, {Network: "tcp", Addr: addr}}, Observe: messages.Observe,
		Logger: logger, Clock: clock,
	}
	for _, s := range settings {
		if s.node == name && s.applySIP != nil {
			s.applySIP(&listening)
		}
	}
	n.sip, err = signaling.Listen(listening, n.engine)
	p.must(err)
	n.engine.Registrar.Endpoint = n.sip
	p.run(n.registerQueues().Run, n.media.Run, bill.Run, n.host.Run, n.engine.Run, n.sip.Run, p.notifierOf(n).Run)
}

// notifierOf makes a node serve the subscriptions to rooms.
func (p *pair) notifierOf(n *testNode) *notifier.Service {
	e := n.engine
	state, err := officestate.Open(officestate.Config{Clock: e.Node.Clock, Logger: e.Node.Logger})
	p.must(err)
	s := notifier.New(notifier.Config{
		Node: e.Node, State: state, Registrar: e.Registrar, Users: e.Directory, Realm: "test", Login: e.Login,
		Polled: []notifier.PolledPackage{e.Rosters},
	})
	s.Attach(n.sip)
	return s
}

// register adds the applications of the product, and one of the tests.
func (n *testNode) register(db *sqlstore.Store) {
	e := n.engine
	allow := func(string) error { return nil }
	n.control = jambonz.New(e.Node, jambonz.Config{
		Catalogue: db, Directory: e.Directory, Dialer: e.Dialer, Transfers: e.Transfers, Host: n.host,
		Sessions: program.Config{
			Check: allow, Client: &http.Client{}, Dial: new(net.Dialer).DialContext, Clock: e.Node.Clock, Logger: e.Node.Logger,
			Sounds: sounds.New(sounds.Config{Client: &http.Client{}, Clock: e.Node.Clock, Logger: e.Node.Logger}),
		},
	})
	e.Register(store.ApplicationConference, conferencing.New(e.Codes, e.Dialer, e.Focus, dialogue.DefaultConfig()))
	e.Register(store.ApplicationForward, bridge.New(db))
	e.Register(store.ApplicationCallback, callback.New(e.Node, e.Dialer, db, db))
	e.Register(store.ApplicationProgram, n.control)
	e.Register(store.ApplicationPark, park.New(e.Node, e.Dialer, e.Directory))
	e.Register(store.ApplicationPickup, pickup.New(e.Node, e.Dialer, e.Directory))
	e.Register("digits", digitsApplication{db})
}

// focusLeg is a node's call to a focus, as its SIP endpoint sees it.
type focusLeg struct {
	participant store.ParticipantID
	handler     signaling.DialogHandler
	answer      atomic.Pointer[[]byte] // of the focus
	dialog      atomic.Pointer[signaling.Dialog]
}

// lose makes the node give the leg up, while the focus keeps the seat.
func (l *focusLeg) lose() { l.handler.Ended(signaling.End{}) }

// divert makes the node send the RTP that it relays to another port.
func (l *focusLeg) divert(port int) error {
	return l.handler.RemoteAnswer(regexp.MustCompile(`m=audio \d+`).ReplaceAll(*l.answer.Load(), fmt.Append(nil, "m=audio ", port)))
}

func (p *pair) dialFrom(
	ctx context.Context, n *testNode, r signaling.DialRequest, h signaling.DialogHandler,
) (*signaling.Dialog, []byte, error) {
	l := &focusLeg{handler: h}
	if token, err := p.proofs.Verify("proof of "+r.CallID, r.CallID); err == nil {
		l.participant = token.Participant
		n.lastLeg.Store(l)
	}
	if p.held != nil {
		p.held()
	}
	dialog, answer, err := n.sip.Dial(ctx, r, h)
	l.dialog.Store(dialog)
	if p.joined != nil && l.participant != "" {
		p.joined()
	}
	l.answer.Store(&answer)
	if p.stands != nil {
		<-p.stands
	}
	return dialog, answer, err
}

// run runs parts until the test ends, and ends them from the last to the first.
func (p *pair) run(parts ...func(context.Context) error) {
	for _, part := range parts {
		ctx, stop := context.WithCancel(context.Background())
		var g errgroup.Group
		g.Go(func() error { return part(ctx) })
		p.Cleanup(func() {
			stop()
			if err := g.Wait(); err != nil {
				p.Error(err)
			}
		})
	}
}
