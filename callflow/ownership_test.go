package callflow

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// ownershipTranscripts have what happens to a call of node a, and after each ">" the visible result. A request is shown as the phone gets
// it, with its CSeq in units of 1024. Package ownership explores the decisions; these show that real nodes carry them out.
var ownershipTranscripts = map[string]string{
	"a stall without a rival": `
		a thaws
		the phone hangs up > a lets go > record: hangup`,
	"a takeover in a stall": `
		the group names b
		a thaws > a lets go > record: moved, provisional`,
	"a migration in a stall": `
		the standby site has it
		a thaws > a lets go > record: moved, provisional`,
	"a takeover": `
		b takes over > INVITE 1 > a lets go
		b releases it > BYE 1`,
	"a takeover after a hangup": `
		the phone forgets the call
		b takes over > INVITE 1 > record: node-failure, provisional`,
	"a failed takeover": `
		a gets it back > INVITE 8
		a releases it > BYE 8`,
	"a node without its site": `
		a loses its leader
		a rival has tried > OPTIONS 1
		the phone falls silent > OPTIONS 0 > a lets go > record: moved, provisional`,
	"a fence": `
		contact lapses > INVITE 8 > OPTIONS 8 > no copy
		b migrates it > INVITE 1 > result: stays
		contact returns > copy
		a releases it > BYE 8 > record: blocked`,
	"a fence that is passed": `
		contact lapses > INVITE 8 > OPTIONS 8
		b passes the fence > INVITE 33 > result: moved > INVITE 97`,
	"a failed migration": `
		the standby site has failed > INVITE 8`,
	"a silent phone in a lapse": `
		the phone falls silent
		contact has lapsed long ago > OPTIONS 0
		a releases it > a lets go > record: blocked, provisional`,
	"a migration in a lapse": `
		a rival has arrived > OPTIONS 65
		the phone falls silent
		contact has lapsed long ago > OPTIONS 0 > INVITE 8 > no audio
		the standby site has it > a lets go > record: moved, provisional`,
	"a migration that is lost with its site": `
		a rival has arrived > OPTIONS 65
		the phone falls silent
		contact has lapsed long ago > OPTIONS 0 > INVITE 8 > no audio
		contact returns > INVITE 72
		a releases it > BYE 72 > record: blocked`,
	"a migration that the phone has refused": `
		a rival has tried > OPTIONS 1
		the phone falls silent
		contact has lapsed long ago > OPTIONS 0 > INVITE 8
		contact returns
		a releases it > BYE 8 > record: blocked`,
	"a drain": `
		offers succeed
		a drains > a lets go`,
	"a stop without a successor": `
		offers fail
		a stops > stuck
		a runs out of time > BYE 0 > record: shutdown`,
	"an evacuation": `
		the site is evacuated
		a drains > a lets go > no checkpoint`,
}

func TestOwnershipTranscripts(t *testing.T) {
	t.Parallel()
	for name, text := range ownershipTranscripts {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newOwnedCall(t)
			var requests []string
			for line := range strings.Lines(strings.TrimSpace(text)) {
				parts := strings.Split(strings.TrimSpace(line), " > ")
				o.actions()[parts[0]]()
				for _, want := range parts[1:] {
					o.eventually(parts[0]+" > "+want, func() bool { return slices.Contains(o.visible(), want) })
					if want == strings.ToUpper(want) {
						requests = append(requests, want)
					}
				}
			}
			got := slices.DeleteFunc(o.requestsSoFar(), func(r string) bool { // any gap in the RTP may cause a probe
				return strings.HasPrefix(r, "OPTIONS") && !slices.Contains(requests, r)
			})
			if !slices.Equal(got, requests) {
				t.Errorf("the phone has got %q, want %q", got, requests)
			}
		})
	}
}

var (
	requestCSeq  = regexp.MustCompile(`(?s)^(INVITE|OPTIONS|BYE) .*\r\nCSeq: (\d+)`)
	callIDHeader = regexp.MustCompile(`\r\nCall-ID: .*`)
)

// noteRequest ignores repetitions, and the requests of other calls, as from a test that has had the same port. The lock is held.
func (h *handset) noteRequest(sent bool, raw []byte) {
	switch m, callID := requestCSeq.FindSubmatch(raw), string(callIDHeader.Find(raw)); {
	case m == nil:
	case sent:
		h.ownCallID = callID
	case callID == h.ownCallID:
		cseq, _ := strconv.Atoi(string(m[2]))
		if line := fmt.Sprintf("%s %d", m[1], cseq/1024); !slices.Contains(h.requests, line) {
			h.requests = append(h.requests, line)
		}
	}
}

func (h *handset) requestsSoFar() (list []string) {
	h.set(func() { list = slices.Clone(h.requests) })
	return list
}

// ownedCall is a call in a conference at node a, for which node b is both a successor and the standby site.
type ownedCall struct {
	*handset
	call    *call.Call
	copied  *call.Checkpoint
	standby *scriptedStandby
	sent    uint64 // RTP packets of node a, as last seen
	sentAt  time.Time
}

func newOwnedCall(t *testing.T) *ownedCall {
	standby := &scriptedStandby{}
	p := newPair(t, 100*money.Unit, mediaTimeoutAt("a", time.Hour), mediaTimeoutAt("b", time.Hour),
		nodeSetting{node: "a", apply: func(c *Config) { c.Cluster.Replication.Standby = standby }},
		nodeSetting{node: "b", apply: func(c *Config) { c.Cluster.Replication.Adopter = standby }})
	o := &ownedCall{handset: p.handset(0, 0), standby: standby}
	o.handset.call(t.Context(), 0, "a")
	o.sendKeys(testCode + "#")
	p.eventually("it is in", func() bool { k, ok := p.kept(); return ok && k.Stay != nil && k.Where.Focus.Node != "" })
	for id, state := range p.states() {
		var err error
		o.copied, err = call.ReadCheckpoint(state)
		p.must(err)
		o.call = p.nodes["a"].engine.Node.Calls.Get(id)
	}
	return o
}

func (o *ownedCall) actions() map[string]func() {
	c, a, ctx := o.call, o.call.Node, o.Context()
	says := func(outcome ownership.SiteOutcome) func() {
		return func() { o.standby.set(func() { o.standby.outcome = outcome }) }
	}
	offers := func(err error) func() {
		return func() { o.site.offer.Store(new(func(context.Context) error { return err })) }
	}
	return map[string]func(){
		"a thaws":                     func() { c.Do(func() { c.Failover.Thawed(time.Now().Add(-time.Millisecond)) }) },
		"a gets it back":              func() { a.Reclaimed(c.Row.ID) },
		"a loses its leader":          func() { o.unled.Store(true) },
		"a releases it":               func() { o.release("a") },
		"a drains":                    func() { a.Handovers.Drain(true) },
		"a stops":                     a.Handovers.Stop,
		"a runs out of time":          c.Shutdown,
		"b takes over":                func() { o.take(ctx, "b") },
		"b migrates it":               func() { o.migrate(false) },
		"b passes the fence":          func() { o.giveTo("b"); o.migrate(true) },
		"b releases it":               func() { o.release("b") },
		"the group names b":           func() { o.giveTo("b") },
		"offers succeed":              offers(nil),
		"offers fail":                 offers(custody.ErrNotReached),
		"contact lapses":              says(ownership.SiteOutcome{Lapse: 1, Early: true}),
		"contact has lapsed long ago": says(ownership.SiteOutcome{Lapse: 1}),
		"contact returns":             says(ownership.SiteOutcome{}),
		"the standby site has it":     says(ownership.SiteOutcome{Moved: true}),
		"the standby site has failed": says(ownership.SiteOutcome{Attempt: 1}),
		"the site is evacuated":       func() { o.standby.set(func() { o.standby.evacuates = true }) },
		"the phone hangs up":          func() { o.hangUp(ctx) },
		"the phone forgets the call":  func() { o.dialog.Abandon() },
		"the phone falls silent": func() {
			o.set(func() { o.gone = true })
			o.eventually("its RTP has stopped", c.Leg.HasStopped)
		},
		"a rival has tried":   func() { o.requestAsRival(signaling.RestoreLeap) },
		"a rival has arrived": func() { o.requestAsRival(signaling.RestoreLeap + signaling.ArrivalLeap) },
	}
}

func (o *ownedCall) requestAsRival(leap uint32) {
	dialog := o.copied.Dialog
	dialog.LocalCSeq += leap - signaling.ProbeLeap
	_, err := dialog.Probe(o.Context(), o.nodes["b"].sip)
	o.must(err)
}

func (o *ownedCall) release(node string) {
	c := o.nodes[node].engine.Node.Calls.Get(o.copied.Call.ID)
	c.Do(func() { c.Release(store.CauseBlocked) })
}

func (o *ownedCall) giveTo(node string) {
	o.site.mu.Lock()
	defer o.site.mu.Unlock()
	o.site.owner[o.copied.Call.ID] = node
}

func (o *ownedCall) migrate(passesFence bool) {
	state, err := o.copied.Migrated(call.Migration{From: "there", LastAlive: time.Now(), PassesFence: passesFence})
	o.must(err)
	o.nodes["b"].engine.TakeOver(o.Context(), o.copied.Call.ID, state)
}

// visible returns all results that hold now.
func (o *ownedCall) visible() []string {
	list := o.requestsSoFar()
	o.standby.set(func() { list = append(list, o.standby.result) })
	k, kept := o.kept()
	if media := o.call.Leg.Live(); media != nil && media.Stats().Sent != o.sent {
		o.sent, o.sentAt = media.Stats().Sent, time.Now()
	}
	for result, holds := range map[string]bool{
		"a lets go": o.call.Node.Calls.Len() == 0, "stuck": len(o.call.Node.Handovers.Stuck()) == 1,
		"no audio":      time.Since(o.sentAt) > time.Second,
		"no checkpoint": !kept, "copy": k.Migration.Standby != "", "no copy": kept && k.Migration.Standby == "",
	} {
		if holds {
			list = append(list, result)
		}
	}
	for _, x := range o.xdrs() {
		list = append(list, "record: "+string(x.Cause)+map[bool]string{true: ", provisional"}[x.Provisional])
	}
	return list
}

// scriptedStandby is the call.Standby of one node, and the call.Adopter of another.
type scriptedStandby struct {
	mu        sync.Mutex
	outcome   ownership.SiteOutcome
	evacuates bool
	result    string
}

func (s *scriptedStandby) set(do func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	do()
}

func (s *scriptedStandby) Outcome(store.CallID, uint64) (outcome ownership.SiteOutcome) {
	s.set(func() { outcome = s.outcome })
	return outcome
}

func (s *scriptedStandby) Evacuates() (evacuates bool) {
	s.set(func() { evacuates = s.evacuates })
	return evacuates
}

func (s *scriptedStandby) Attempt(store.CallID, call.Migration) func(bool) {
	return func(moved bool) {
		s.set(func() { s.result = map[bool]string{true: "result: moved", false: "result: stays"}[moved] })
	}
}

func (*scriptedStandby) Offer(context.Context, store.CallID, []byte, time.Duration) error { return nil }

func (*scriptedStandby) Site() string                                  { return "standby" }
func (*scriptedStandby) Follows() bool                                 { return false }
func (*scriptedStandby) Alive(string) bool                             { return false }
func (*scriptedStandby) Expects() bool                                 { return false }
func (*scriptedStandby) StandIn(string) string                         { return "" }
func (*scriptedStandby) FindRoom(context.Context, store.RoomID) string { return "" }
func (*scriptedStandby) Accepted(signaling.DialogState)                {}
func (*scriptedStandby) HasHungUp(call.UnknownDialog) bool             { return false }
