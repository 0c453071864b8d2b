package sites

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/kamailio"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
	"github.com/conclave-voice/conclave/testenv/tools"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// transitPort is Kamailio's, at the public location.
const transitPort = 5070

// standbyKinds are the endpoints that another site reaches, and one that it does not.
var standbyKinds = []endpointKind{
	{name: "udp", network: endpoint.UDP, reachable: true},
	{name: "kamailio", network: endpoint.UDP, reachable: true}, // baresip with SRTP, through that carrier
	{name: "two-flows", network: endpoint.TCP, registers: true, instance: true, reachable: true},
	{name: "tls-reconnecting", network: endpoint.TLS, registers: true, reconnects: true, instance: true},
	{name: "nat", network: endpoint.NAT},
}

// newStandbyBench has sites that are 80 ms apart. The other parties are at the last one.
func newStandbyBench(t *testing.T, kinds []endpointKind, spec lab.Spec, flags []string, nodes ...int) *bench {
	tools.Need(t, tools.Nftables)
	b := &bench{program: node.Several(t), standby: true, serviceAddresses: spec.ServiceAddresses, farNode: names[len(nodes)-1] + "-1"}
	spec.Public, spec.TLS, spec.StandbySites, spec.WAN = true, true, true, wan.Impairment{Delay: 40 * time.Millisecond}
	b.world = newWorldWith(t, b.program, spec, flags, nodes...)
	b.provision(kinds)
	public, err := b.Access(b.ctx, lab.Public, endpoint.UDP)
	b.must(err)
	kamailio.StartTransit(t, public.Namespace, netip.AddrPortFrom(public.Address, transitPort), b.process(victim).SIP(endpoint.UDP))
	return b
}

func (w *world) killSite(site string) {
	for _, n := range w.nodesOf(site) {
		w.process(n).Kill()
	}
}

func (w *world) freezeSite(site string) {
	for _, n := range w.nodesOf(site) {
		w.must(w.process(n).Pause())
	}
	w.pass(20 * time.Second)
	for _, n := range w.nodesOf(site) {
		w.must(w.process(n).Resume())
	}
}

func (w *world) restartSite(site string) {
	w.Helper()
	for _, n := range w.nodesOf(site) {
		w.must(w.process(n).Start())
	}
	w.must(w.WaitReady(w.ctx))
}

// sumAt adds up a metric of a site's running nodes.
func (w *world) sumAt(site, metric string) (sum int) {
	for _, n := range w.nodesOf(site) {
		if w.process(n).Running() {
			sum += int(w.metrics(n)["conclave_"+metric])
		}
	}
	return sum
}

// awaitCopy waits until alpha's standby site has so many calls.
func (w *world) awaitCopy(calls int) {
	w.Helper()
	w.until("the standby site has the calls", func() bool {
		return strings.Contains(w.do("alpha-1", "sites", "show", "alpha"), fmt.Sprintf("its copy has %d call legs", calls))
	})
}

// cutOff cuts alpha off from some locations for a time.
func (w *world) cutOff(d time.Duration, bothWays bool, from ...string) {
	for _, other := range from {
		w.cutOneWay("alpha", other, "")
		if bothWays {
			w.cutOneWay(other, "alpha", "")
		}
	}
	w.pass(d)
	for _, other := range from {
		w.heal("alpha", other)
	}
}

// keepsCalls is an outage after which no call must have moved.
func keepsCalls(name string, cause func(*trial)) outage {
	return outage{name: name, keepsCalls: true, cause: func(t *trial) {
		const moved = "failover_calls_moved_total"
		before := t.sumAt("alpha", moved) + t.sumAt("beta", moved)
		cause(t)
		t.awaitRest()
		if t.sumAt("alpha", moved)+t.sumAt("beta", moved) != before {
			t.Error("a standby site has taken calls from a site that reached them")
		}
	}}
}

// siteReturns kills alpha, and restarts it while its calls continue at beta.
var siteReturns = outage{name: "killed", cause: func(t *trial) {
	t.awaitCopy(len(t.calls))
	t.killSite("alpha")
	t.reportAudioGaps(time.Now())
	t.pass(time.Second) // the last audio
	t.awaitAudio(t.calls)
	t.restartSite("alpha")
}}

// siteOutages are those in which the site lives on. others are the other sites.
func siteOutages(others ...string) []outage {
	const lasts = 12 * time.Second // twice the time until a takeover
	all := append([]string{"db"}, others...)
	return []outage{
		keepsCalls("cut-from-sites", func(t *trial) { t.cutOff(lasts, true, others...) }),
		keepsCalls("cut-from-sites-and-database", func(t *trial) { t.cutOff(lasts, true, all...) }),
		{name: "frozen", cause: func(t *trial) { t.freezeSite("alpha") }},
		keepsCalls("cut-one-way", func(t *trial) { t.cutOff(lasts, false, all...) }),
		{name: "cut-from-callers-too", cause: func(t *trial) { t.cutOff(lasts, true, append(all, lab.Public)...) },
			repair: func(t *trial) { t.awaitTrust(t.farNode) }}, // its calls end seconds after the cut
		keepsCalls("flapping", func(t *trial) {
			for _, d := range []time.Duration{3 * time.Second, 5 * time.Second, 8 * time.Second} {
				t.cutOff(d, true, all...)
				t.pass(time.Second)
				t.awaitRest() // a site that vanishes again before its new copies have arrived cannot be told from one that has failed
			}
		}),
	}
}

// awaitTrust waits until a node takes all sites for up. During a hold-down, its new callers may get local conferences.
func (w *world) awaitTrust(node string) {
	w.Helper()
	w.untilAtMost(2*time.Minute, node+" trusts all sites", func() bool {
		var sites []v1.Site
		w.must(json.Unmarshal([]byte(w.do(node, "sites", "list", "-o", "json")), &sites))
		return !slices.ContainsFunc(sites, func(s v1.Site) bool { return !s.Own && s.Verdict != "up" })
	})
}

func TestStandbyOfThreeSites(t *testing.T) { testStandby(t, 3, 2, 1) }
func TestStandbyOfTwoSites(t *testing.T)   { testStandby(t, 2, 1) }

func testStandby(t *testing.T, nodes ...int) {
	testenv.Long(t)
	// A long hold-down would add up over the trials.
	b := newStandbyBench(t, standbyKinds, lab.Spec{}, []string{"--site-hold-down", "3s"}, nodes...)
	if !t.Run(siteReturns.name, func(t *testing.T) { b.try(t, standbyKinds[:4], siteReturns) }) {
		return
	}
	for _, o := range append([]outage{evacuation}, siteOutages(names[1:len(nodes)]...)...) {
		if !t.Run(o.name, func(t *testing.T) { b.try(t, standbyKinds, o) }) {
			return // the lab is in an unknown state
		}
	}
	b.finish()
}

var evacuation = outage{name: "evacuated", cause: func(t *trial) {
	t.do("beta-1", "sites", "drain", "alpha")
	t.until("only the calls of the phones with one flow are left, and are listed", func() bool {
		return t.sumAt("alpha", "calls") == 4 && strings.Count(t.do("beta-1", "sites", "show", "alpha"), "\n  call ") == 4
	})
}, repair: func(t *trial) { t.do("beta-1", "sites", "undrain", "alpha") }}

// The standby site has missed a mute, because the link to it was cut. The third site vetoes a takeover until alpha dies.
func TestStandbyMutesCallersOfAStaleCopy(t *testing.T) {
	w := newWorldOf(t, node.Several(t), lab.Spec{StandbySites: true, Public: true}, 1, 1, 1)
	phone, err := w.Endpoint(w.ctx, lab.Public, endpoint.UDP)
	w.must(err)
	ann, ben := participant{tone: int(tone.Caller(1))}, w.call("gamma-1")
	ann.Call, err = phone.Call(w.ctx, caller.Dial{To: w.process("alpha-1").At(lab.SIPPort), Number: number, Keys: code + "#", Tone: ann.tone})
	w.must(err)
	w.stays++
	w.hear(ann, ben)
	w.awaitCopy(1)
	w.cut("alpha", "beta")
	w.must(ann.Press("*6"))
	w.deaf([]participant{ben}, []participant{ann})
	w.until("the copy is stale", func() bool { return w.metrics("alpha-1")["conclave_standby_lag_seconds"] > 2 })
	w.pass(time.Second)
	w.killSite("alpha")
	w.until("the call has moved", func() bool { return w.sumAt("beta", "failover_calls_moved_total") == 1 })
	w.heard([]participant{ann}, ben)
	w.deaf([]participant{ben}, []participant{ann})
	w.must(ann.Press("*6"))
	w.hear(ann, ben)
	w.heal("alpha", "beta")
	w.hangUp(ann, ben)
	w.restartSite("alpha")
	w.over()
}

// Alpha fences its calls, because only SIP still passes between the sites. Then it dies.
func TestStandbyTakesFencedCallsOfASiteThatDies(t *testing.T) {
	testenv.Long(t)
	w := newWorldOf(t, node.Several(t), lab.Spec{StandbySites: true}, 1, 1)
	ann, ben := w.call("alpha-1"), w.call("beta-1")
	w.hear(ann, ben)
	w.awaitCopy(1)
	for _, class := range []string{"rpc", "gossip"} {
		w.cutOneWay("alpha", "beta", class)
	}
	w.until("the call is fenced", func() bool {
		return slices.ContainsFunc(ann.Timeline().Events, func(e caller.Event) bool { return strings.HasPrefix(e.What, "INVITE from") })
	})
	w.pass(time.Second) // for an inquiry
	w.killSite("alpha")
	w.until("the call has moved", func() bool { return w.sumAt("beta", "failover_calls_moved_total") == 1 })
	w.heard([]participant{ann}, ben)
	for _, class := range []string{"rpc", "gossip"} {
		w.must(w.WAN().Heal(wan.Link{From: "alpha", To: "beta"}, class))
	}
	w.hangUp(ann, ben)
	w.restartSite("alpha")
	w.over()
}

func TestStandbyReleasesThePeerOfACallerWhoHasHungUp(t *testing.T) {
	testenv.Long(t)
	b := newStandbyBench(t, standbyKinds[2:3], lab.Spec{}, nil, 2, 1, 1)
	tr := &trial{bench: b, began: time.Now()}
	tr.awaitRest()
	tr.place(standbyKinds[2])
	tr.awaitAudio(tr.calls)
	tr.hangUpAll(tr.calls[:1])
	tr.awaitCopy(1)
	tr.killSite("alpha")
	pair := tr.calls[1]
	pair.ended = time.Now()
	tr.abandon(participant{Call: pair.near.(testPhone).Call})
	tr.each(tr.calls[1:], 30*time.Second, func(ctx context.Context, s *subject) error { return s.endFar(ctx) }) // a bridge waits for 45 s
	tr.took("its other party is released", time.Since(pair.ended))
	tr.restartSite("alpha")
	tr.untilAtMost(2*waitTimeout, "its site has given up waiting for the caller's connection", func() bool {
		return tr.sumAt("alpha", "failover_calls_lost_total") == 1
	})
	tr.checkBills()
	b.finish()
}

// A call from one room to another has no endpoint, and neither has a room's audio stream.
func TestStandbyTakesLinksBetweenRoomsAndStreams(t *testing.T) {
	testenv.Long(t)
	w := newWorldWith(t, node.Several(t), lab.Spec{StandbySites: true}, []string{"--webhook-private"}, 1, 1)
	script := filepath.Join(t.TempDir(), "meet.yaml")
	w.must(os.WriteFile(script, []byte("hooks: {/: [{verb: conference, name: meet}]}"), 0o600))
	w.do("alpha-1", "applications", "add", "Meet", "--account", "lab", "--script", script)
	w.do("alpha-1", "numbers", "add", "4930100", "--room", "Room "+code)
	w.do("alpha-1", "numbers", "add", "4930200", "--application", "Meet")
	phone, err := w.Phone("beta")
	w.must(err)
	ann, ben := w.call("alpha-1"), participant{tone: int(tone.Caller(1))}
	ben.Call, err = phone.Call(w.ctx, caller.Dial{To: w.process("alpha-1").At(lab.SIPPort), Number: "4930200", Tone: ben.tone})
	w.must(err)
	var calls []v1.LiveCall
	w.until("the caller has joined", func() bool {
		w.must(json.Unmarshal([]byte(w.do("alpha-1", "calls", "live", "--number", "alpha-1", "-o", "json")), &calls))
		return len(calls) == 1 && calls[0].ConferenceID != ""
	})
	w.do("alpha-1", "calls", "make", "4930100", "--account", "lab", "--application", "Meet")
	w.stays += 3
	w.hear(ann, ben)
	streams := w.stream("alpha-1", calls[0].ConferenceID, "beta")
	w.awaitCopy(5)
	w.killSite("alpha")
	w.until("all have moved", func() bool { return w.sumAt("beta", "failover_calls_moved_total") == 4 && streams.Load() == 2 })
	w.hear(ann, ben)
	w.restartSite("alpha")
	w.hear(ann, ben)
	w.hangUp(ann, ben)
	w.must(json.Unmarshal([]byte(w.do("beta-1", "calls", "live", "--number", "4930100", "-o", "json")), &calls))
	w.do("beta-1", "calls", "end", calls[0].ID)
	w.over()
}

func TestStandbyHostsTheRoomsOfAStoppedSite(t *testing.T) {
	testenv.Long(t)
	w := newWorldOf(t, node.Several(t), lab.Spec{StandbySites: true}, 1, 1, 1)
	ann, ben := w.call("alpha-1"), w.call("gamma-1")
	w.hear(ann, ben)
	w.awaitCopy(1)
	w.must(w.process("alpha-1").Stop(w.ctx))
	w.hear(ann, ben)
	w.restartSite("alpha")
	cleo := w.call("alpha-1")
	w.hear(ann, ben, cleo)
	w.hangUp(ann, ben, cleo)
	w.over()
	if n := w.count("SELECT count(*) FROM conference WHERE kind = 'local'"); n > 0 {
		t.Errorf("the meeting was split into %d local conferences", n)
	}
}

// Only gamma can tell alpha that its call has moved.
func TestStandbyIsLostInTurn(t *testing.T) {
	testenv.Long(t)
	w := newWorldOf(t, node.Several(t), lab.Spec{StandbySites: true}, 1, 1, 1)
	ann, ben := w.call("alpha-1"), w.call("gamma-1")
	w.hear(ann, ben)
	w.awaitCopy(1)
	w.killSite("alpha")
	w.until("the call is at beta, and copied", func() bool {
		return strings.Contains(w.do("beta-1", "sites", "show", "beta"), "its copy has 1 call legs")
	})
	w.hear(ann, ben)
	w.pass(5 * time.Second) // its fence
	w.killSite("beta")
	w.until("the call is at gamma", func() bool { return w.sumAt("gamma", "failover_calls_moved_total") == 1 })
	w.hear(ann, ben)
	w.must(w.process("alpha-1").Start())
	w.pass(10 * time.Second) // longer than its wait for beta, and shorter than a takeover's attempts
	if n := w.sumAt("alpha", "calls"); n > 0 {
		t.Errorf("alpha has %d calls", n)
	}
	w.hear(ann, ben)
	w.hangUp(ann, ben)
	w.restartSite("beta")
	w.over()
}

func TestStandbyTakesBrowsersAndRegistrations(t *testing.T) {
	testenv.Long(t)
	b := newStandbyBench(t, nil, lab.Spec{}, nil, 2, 1)
	b.do("alpha-1", "rules", "add", "digest", "--position", "5", "--transport", "ws")
	phone, err := b.Endpoint(b.ctx, lab.Public, endpoint.UDP)
	b.must(err)
	user := b.addUser()
	b.do("alpha-1", "numbers", "add", "4930555", "--forward", "sip:"+user+"@conclave", "--account", "lab")
	line, err := phone.Register(b.ctx, caller.Account{Server: b.process(victim).SIP(endpoint.UDP), User: user, Password: password})
	b.must(err)
	ann, ben := b.meet("Ann", browser.Red, 180, lab.Public, "alpha-1"), b.call("beta-1")
	together := func() {
		t.Helper()
		b.heard([]participant{ben}, participant{tone: int(tone.Caller(0))})
		ann.Hears(float64(ben.tone))
	}
	together()
	b.awaitCopy(1)
	b.killSite("alpha")
	killed := time.Now()
	b.until("the page has reconnected", func() bool { return b.sumAt("beta", "failover_calls_moved_total") == 1 })
	b.took("a page is back at the standby site", time.Since(killed))
	together()

	var answering errgroup.Group
	ctx, cancel := context.WithTimeout(b.ctx, waitTimeout)
	defer cancel()
	answering.Go(func() error {
		c, err := line.Ringing(ctx)
		if err != nil {
			return err
		}
		return c.Answer(ctx)
	})
	c, err := b.remote.Call(ctx, caller.Dial{To: b.process("beta-1").SIP(endpoint.UDP), Number: "4930555"})
	b.must(err, answering.Wait())
	b.must(c.HangUp(ctx))
	b.stays++

	b.restartSite("alpha")
	b.do("beta-1", "sites", "drain", "beta")
	b.until("both callers have gone to alpha", func() bool { return b.sumAt("beta", "calls") == 0 })
	together()
	ann.Click("main", "Leave")
	b.hangUp(ben)
	b.finish()
}

func TestStandbyTakesServiceAddresses(t *testing.T) {
	testenv.Long(t)
	dir, nat := t.TempDir(), standbyKinds[4:]
	hook := filepath.Join(dir, "hook")
	// The test is the router: the hook leaves it a file with the host's default route.
	script := "#!/bin/sh\n[ $1 = remove ] || ip -o route show default >" + dir + "/$2\n"
	if err := os.WriteFile(hook, []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	b := newStandbyBench(t, nat, lab.Spec{ServiceAddresses: true}, []string{"--standby-addresses", "--service-hook", hook}, 3, 1)
	address := b.process(victim).ServiceAddress
	routeTo := func(t *trial, name string) {
		site, err := t.Site(name)
		t.must(err)
		t.until("the hook announces the address at "+name, func() bool {
			route, _ := os.ReadFile(filepath.Join(dir, address.String()))
			return strings.Contains(string(route), site.Gateway.String()+" ")
		})
		t.must(t.Announce(t.ctx, address, name))
	}
	b.try(t, nat, outage{cause: func(t *trial) {
		t.awaitCopy(len(t.calls))
		t.killSite("alpha")
		t.reportAudioGaps(time.Now())
		routeTo(t, "beta")
		t.awaitAudio(t.calls)
		t.restartSite("alpha")
		t.until("the idle addresses are back", func() bool { return t.sumAt("alpha", "service_addresses") == 2 })
		routeTo(t, "beta")
	}, repair: func(t *trial) { routeTo(t, "alpha") }})
	b.try(t, nat, outage{cause: func(*trial) {}})
	b.finish()
}

// Alpha reaches only the database, and beta all but that. So alpha's records of its silent calls are there first.
func TestStandbyAndOldSiteGiveOneRecord(t *testing.T) {
	testenv.Long(t)
	b := newStandbyBench(t, standbyKinds[:2], lab.Spec{}, []string{"--media-timeout", "10s"}, 2, 1)
	b.try(t, standbyKinds[:2], outage{cause: func(t *trial) {
		t.awaitCopy(len(t.calls))
		t.cut("beta", "db")
		t.cut("alpha", "beta")
		t.cut("alpha", lab.Public)
		t.until("alpha has given its calls up", func() bool { return t.count("SELECT count(DISTINCT call_id) FROM xdr") == len(t.calls) })
		t.heal("alpha", lab.Public) // a BYE would pass now
		t.pass(5 * time.Second)
		t.heal("alpha", "beta")
		t.heal("beta", "db")
	}, repair: func(t *trial) {
		t.until("the records are corrected", func() bool {
			return t.count("SELECT count(*) FROM xdr WHERE provisional = 1 AND corrected_at = 0") == 0
		})
	}})
	b.finish()
}

// The callers send no audio, and are at the standby site, so that two cores carry the lab's WAN.
func TestStandbyOfManyCallers(t *testing.T) {
	testenv.Long(t)
	const rooms, callers = 10, 500
	w := newWorldWith(t, node.Several(t), lab.Spec{StandbySites: true, WAN: wan.Impairment{Delay: 40 * time.Millisecond}},
		[]string{"--media-timeout", "0"}, 1, 1)
	for i := range rooms {
		w.must(w.operator.AddRoom(w.ctx, w.Lab, "alpha-1", "alpha", fmt.Sprint(200000+i)))
		w.do("alpha-1", "numbers", "add", fmt.Sprint(4930100+i), "--room", fmt.Sprint("Room ", 200000+i))
	}
	rpcBytes := func() (n uint64) {
		for _, c := range w.WAN().Counters() {
			if c.Class == "rpc" && c.From == "alpha" {
				n += c.SentOctets
			}
		}
		return n
	}
	phone, err := w.Phone("beta")
	w.must(err)
	w.awaitCopy(0)
	calls, before := make([]*caller.Call, callers), rpcBytes()
	inTurn := func(step func(i int) error) {
		var g errgroup.Group
		g.SetLimit(5)
		for i := range calls {
			g.Go(func() error { return step(i) })
		}
		w.must(g.Wait())
	}
	inTurn(func(i int) (err error) {
		calls[i], err = phone.Call(w.ctx, caller.Dial{To: w.process("alpha-1").At(lab.SIPPort), Number: fmt.Sprint(4930100 + i%rooms), Apart: true})
		return err
	})
	w.until("all have joined", func() bool { return w.sumAt("alpha", "participants") == callers })
	w.awaitCopy(callers)
	w.pass(time.Second) // for their last checkpoints
	t.Logf("measured: all RPC to the standby site, for each call: %d bytes", (rpcBytes()-before)/callers)
	w.killSite("alpha")
	killed := time.Now()
	w.until("all are back", func() bool { return w.sumAt("beta", "participants") == callers })
	w.took("a site is killed: 500 callers are in their rooms again", time.Since(killed))
	inTurn(func(i int) error { return calls[i].HangUp(w.ctx) })
	w.stays = callers
	w.restartSite("alpha")
	w.over()
}
