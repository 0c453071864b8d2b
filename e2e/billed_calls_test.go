package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// With this rate, a second costs exactly pricePerSecond.
const (
	rateBySecond                = "tariffs set-rate Standard 0.06 --first 1 --next 1"
	pricePerSecond money.Amount = 1000
)

// billedCalls makes calls to the room of provisionNode, and knows what they must cost.
type billedCalls struct {
	t     *testing.T
	ctx   context.Context
	phone *caller.Phone

	mu    sync.Mutex
	calls []*billedCall
}

// billedCall has the bounds of a call's stay. It began between dialled and heard, and ended between leaving and left.
type billedCall struct {
	*caller.Call
	from                          string
	tone                          int
	dialled, heard, leaving, left time.Time
}

func newBilledCalls(t *testing.T, ctx context.Context, in *netns.Namespace, address netip.Addr) *billedCalls {
	phone, err := caller.Open(caller.Options{Listen: in.ListenUDP, Address: address, Tones: []int{int(tone.Caller(0)), int(tone.Caller(1))}})
	must(t, err)
	t.Cleanup(func() { phone.Close() })
	return &billedCalls{t: t, ctx: ctx, phone: phone}
}

func (b *billedCalls) dial(to string, tone int) (c *billedCall, err error) {
	b.mu.Lock()
	c = &billedCall{from: fmt.Sprint(4930100000 + len(b.calls)), tone: tone, dialled: time.Now()}
	b.calls = append(b.calls, c)
	b.mu.Unlock()
	c.Call, err = b.phone.Call(b.ctx, caller.Dial{To: netip.MustParseAddrPort(to), Number: operatorNumber, From: c.from,
		Keys: operatorCode + "#", Tone: tone})
	return c, err
}

func (c *billedCall) hears(ctx context.Context, other *billedCall) error {
	err := c.AwaitTone(ctx, other.tone, 500*time.Millisecond)
	if c.heard.IsZero() {
		c.heard = time.Now()
	}
	return err
}

func (c *billedCall) hangUp(ctx context.Context) error {
	if reason, ended := c.Ended(); ended {
		return fmt.Errorf("the call from %s was dropped: %s", c.from, reason)
	}
	c.leaving = time.Now()
	defer func() { c.left = time.Now() }()
	return c.HangUp(ctx)
}

// conversation is two callers who hear each other.
type conversation struct {
	*billedCalls
	sides [2]*billedCall
}

func (b *billedCalls) converse(first, second string) *conversation {
	b.t.Helper()
	c := &conversation{billedCalls: b}
	for i, to := range []string{first, second} {
		var err error
		c.sides[i], err = b.dial(to, int(tone.Caller(i)))
		must(b.t, err)
	}
	c.goesOn()
	return c
}

func (c *conversation) goesOn() {
	c.t.Helper()
	for i, side := range c.sides {
		must(c.t, side.hears(c.ctx, c.sides[1-i]))
	}
}

// through checks that the callers hear each other after an event. It returns the longest time for which one did not.
func (c *conversation) through(event string, happens func()) (longest time.Duration) {
	c.t.Helper()
	began := time.Now()
	happens()
	c.goesOn()
	for i, side := range c.sides {
		last := began
		for _, span := range side.Timeline().Heard {
			if span.Tone == c.sides[1-i].tone && span.To.After(last) {
				longest, last = max(longest, span.From.Sub(last)), span.To
			}
		}
	}
	c.t.Logf("%s: took %v; the longest break in a tone was %v", event, time.Since(began).Round(time.Second), longest.Round(time.Millisecond))
	return longest
}

func (c *conversation) end() {
	c.t.Helper()
	for _, side := range c.sides {
		must(c.t, side.hangUp(c.ctx))
	}
}

// checkBills checks that each call has one usage record with its price, and that the balance is the payments less those.
// All calls must have ended. conclave runs a command, and returns its output.
func (b *billedCalls) checkBills(conclave func(args string) string, paid money.Amount) {
	b.t.Helper()
	records := await(b.t, b.ctx, fmt.Sprint(len(b.calls), " usage records"), func() (list []v1.XDR, all bool) {
		must(b.t, json.Unmarshal([]byte(conclave("xdrs list --output json")), &list)) // the name that 0.2.0 knows too
		return list, len(list) >= len(b.calls)
	})
	if len(records) != len(b.calls) {
		b.t.Errorf("%d calls have %d usage records", len(b.calls), len(records))
	}
	var charged money.Amount
	for _, c := range b.calls {
		i := slices.IndexFunc(records, func(r v1.XDR) bool { return strings.HasSuffix(r.Caller, c.from) })
		if i < 0 {
			b.t.Fatalf("the call from %s has no usage record", c.from)
		}
		r := records[i]
		least, most := int64(c.leaving.Sub(c.heard).Seconds()), int64(c.left.Sub(c.dialled).Seconds())+1
		if r.BilledSeconds < least || r.BilledSeconds > most || r.Amount != money.Amount(r.BilledSeconds)*pricePerSecond {
			b.t.Errorf("the call from %s took %d to %d s, and its record is %+v", c.from, least, most, r)
		}
		charged += r.Amount
	}
	var account v1.Account
	must(b.t, json.Unmarshal([]byte(conclave("accounts show acme-1 --output json")), &account))
	if account.Balance != paid-charged {
		b.t.Errorf("the balance is %v, after payments of %v and charges of %v", account.Balance, paid, charged)
	}
	verdict, _, _ := strings.Cut(conclave("billing verify"), "\n") // it fails on a discrepancy
	b.t.Logf("%d calls cost %v, and %v of %v are left. %s", len(b.calls), charged, account.Balance, paid, verdict)
}
