package tenants

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/process"
)

func TestMain(m *testing.M) {
	testenv.ParallelPerCPU(2)
	m.Run()
}

// trustedHost is the address of carriers and outside callers. Phones at any other one need their passwords.
const trustedHost = "127.0.0.1"

// world is one case's view of a node that it shares with other cases.
type world struct {
	*testing.T
	ctx  context.Context
	node *node.Node
	sip  netip.AddrPort
}

// run starts a node, and runs the cases against it in parallel.
func run(t *testing.T, cases map[string]func(*world), flags ...string) {
	n := start(t, flags...)
	for name, try := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testenv.Pace(t)
			try(newWorld(t, n))
		})
	}
}

func start(t *testing.T, flags ...string) *node.Node {
	n := node.Start(t, node.Options{Flags: flags, RTPPorts: 500, Faulty: os.Getenv("CONCLAVE_FAULT") != ""})
	testenv.Pace(t)
	w := newWorld(t, n)
	w.must(n.WaitReady(w.ctx))
	for _, rule := range list[v1.CallRule](w, "", "/call-rules") {
		if rule.Source == "127.0.0.0/8" {
			w.send("", "PATCH /call-rules/"+rule.ID, `{"source":"%s/32"}`, trustedHost)
		}
	}
	return n
}

func newWorld(t *testing.T, n *node.Node) *world {
	ctx, cancel := context.WithTimeout(t.Context(), 90*time.Second)
	t.Cleanup(cancel)
	return &world{T: t, ctx: ctx, node: n, sip: netip.MustParseAddrPort(n.SIP())}
}

var serial atomic.Int32

// unique returns four digits for a name or a number.
func unique() string { return fmt.Sprint(2000 + serial.Add(1)) }

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

// ask sends a request such as "GET /calls". Without a token it is the operator's.
func (w *world) ask(token, request, body string, args ...any) (status int, response string) {
	w.Helper()
	method, path, _ := strings.Cut(request, " ")
	r, err := http.NewRequestWithContext(w.ctx, method, w.node.API()+"/api/v1"+path, strings.NewReader(fmt.Sprintf(body, args...)))
	w.must(err)
	r.Header.Set("Content-Type", "application/json")
	token = cmp.Or(token, w.node.Token())
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	res, err := http.DefaultClient.Do(r)
	w.must(err)
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	w.must(err)
	return res.StatusCode, string(text)
}

// made has the fields of responses that the tests use.
type made struct{ ID, Secret, Path string }

// send is ask for a request that must succeed.
func (w *world) send(token, request, body string, args ...any) (m made) {
	w.Helper()
	status, text := w.ask(token, request, body, args...)
	if status >= 300 {
		w.Fatalf("%s: %d %s", request, status, text)
	}
	if text != "" {
		w.must(json.Unmarshal([]byte(text), &m))
	}
	return m
}

func (w *world) forbids(token, request, body string, args ...any) {
	w.Helper()
	if status, text := w.ask(token, request, body, args...); status != http.StatusForbidden {
		w.Errorf("%s: %d %s, want 403", request, status, text)
	}
}

func list[T any](w *world, token, path string) []T {
	w.Helper()
	status, text := w.ask(token, "GET "+path, "")
	var page v1.Page[T]
	if err := json.Unmarshal([]byte(text), &page); err != nil || status != http.StatusOK {
		w.Fatalf("GET %s: %d %s", path, status, text)
	}
	return page.Items
}

func (w *world) command(args ...string) string {
	w.Helper()
	out, err := w.node.Command(w.ctx, args...)
	w.must(err)
	return out
}

func (w *world) await(what string, is func() bool) {
	w.Helper()
	for began := time.Now(); !is(); began = time.Now() {
		select {
		case <-time.After(process.Backoff(began, 100*time.Millisecond)):
		case <-w.ctx.Done():
			w.Fatalf("%s: not so", what)
		}
	}
}

func (w *world) openPhone(host string) *caller.Phone {
	p, err := caller.Open(caller.Options{Address: netip.MustParseAddr(host), Tones: []int{outsideTone, phoneTone}})
	w.must(err)
	w.Cleanup(func() { w.must(p.Close()) })
	return p
}

const outsideTone, phoneTone = 700, 1100

// party is a phone, or a carrier with the subscribers behind it.
type party struct {
	*world
	name  string // of the user, or the number
	phone *caller.Phone
	line  *caller.Line
	// headers are added to its INVITEs.
	headers []string
	// from replaces its name in From, unless it is empty.
	from string
}

// outsider returns a subscriber of a new carrier, which takes the calls to the numbers that differ in the last digit.
func (w *world) outsider() *party {
	p := &party{world: w, name: "+49171" + unique() + "5670", phone: w.openPhone(trustedHost)}
	p.line = p.phone.Gateway(caller.Account{Server: w.sip, User: p.name, Tone: outsideTone})
	carrier := w.send("", "PUT /carriers/"+p.carrier(), `{"address":"%s"}`, p.phone.Local())
	w.send("", "POST /routes", `{"carrier":%q,"prefix":%q}`, carrier.ID, p.name[:len(p.name)-1])
	return p
}

func (p *party) carrier() string { return "Telco" + p.name[6:10] }

func (p *party) try(number string) (*caller.Call, error) {
	a := p.line.Account()
	d := caller.Dial{To: p.sip, Number: number, From: a.User, Tone: a.Tone, User: a.User, Password: a.Password, Headers: p.headers}
	d.From = cmp.Or(p.from, d.From)
	return p.phone.Call(p.ctx, d)
}

func (p *party) dial(number string) *caller.Call {
	p.Helper()
	c, err := p.try(number)
	p.must(err)
	return c
}

func (p *party) isRefused(number string, status int) {
	p.Helper()
	_, err := p.try(number)
	if refused, is := errors.AsType[*caller.Refused](err); !is || refused.Status != status {
		p.Fatalf("a call to %s: %v, want %d", number, err, status)
	}
}

func (p *party) answer() *caller.Call {
	p.Helper()
	c, err := p.line.Ringing(p.ctx)
	p.must(err)
	p.must(c.Answer(p.ctx))
	return c
}

// during runs a step that lasts until the test has done another one.
func (w *world) during(step func() error, other func()) {
	w.Helper()
	done := make(chan error, 1)
	go func() { done <- step() }()
	other()
	w.must(<-done)
}

// calls dials a number that leads to a callee, and returns both ends once the callee hears the caller.
func (p *party) calls(number string, callee *party) (near, far *caller.Call) {
	p.Helper()
	p.during(func() (err error) { near, err = p.try(number); return err }, func() { far = callee.answer() })
	p.must(far.AwaitTone(p.ctx, p.line.Account().Tone, 200*time.Millisecond))
	return near, far
}

// transfers makes a blind transfer, and returns the target's end.
func (w *world) transfers(c *caller.Call, number string, target *party) (far *caller.Call) {
	w.Helper()
	w.during(func() error { return c.Transfer(w.ctx, number) }, func() { far = target.answer() })
	return far
}

func (w *world) hangUp(c *caller.Call) {
	w.Helper()
	w.must(c.HangUp(w.ctx))
}

func (w *world) ended(calls ...*caller.Call) {
	w.Helper()
	for _, c := range calls {
		select {
		case <-c.Done():
		case <-w.ctx.Done():
			w.Fatalf("the call with %s goes on", c.Peer())
		}
	}
}
