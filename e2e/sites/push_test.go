package sites

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/callflow/registrar/push"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/linphone"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/pushgateway"
)

const (
	appPassword = "correct-horse"
	appPush     = "pn-provider=apns;pn-param=TEAM.org.example.voip&remote;pn-prid=SECRET1:voip&SECRET2:remote"
)

// pushWorld has a gateway at alpha, and the user ann, who calls bob from alpha-1.
type pushWorld struct {
	*world
	gateway *pushgateway.Gateway
	pushes  chan pushgateway.Push
	status  atomic.Int32 // of the gateway's responses
	ann     *caller.Line
}

func newPushWorld(t *testing.T, nodes ...int) *pushWorld {
	w := &pushWorld{world: newWorldWith(t, node.Several(t), lab.Spec{}, []string{"--log-level", "debug"}, nodes...)}
	var cancel context.CancelFunc
	w.ctx, cancel = context.WithTimeout(w.ctx, 2*time.Minute)
	t.Cleanup(cancel)
	network, err := w.Access(w.ctx, "alpha", endpoint.UDP)
	w.must(err)
	listener, err := network.Namespace.ListenTCP(netip.AddrPortFrom(network.Address, 0))
	w.must(err)
	w.pushes = make(chan pushgateway.Push, 100)
	w.status.Store(http.StatusAccepted)
	w.gateway = pushgateway.Serve(listener, func(p pushgateway.Push) int { w.pushes <- p; return int(w.status.Load()) })
	t.Cleanup(func() { w.gateway.Close() })
	for _, provider := range []string{"apns", caller.PushProvider} {
		_, err = w.operator.Feed(w.ctx, w.Lab, "alpha-1", w.gateway.Secret,
			"push-gateways", "set", provider, w.gateway.URL, "--provider", provider, "--secret")
		w.must(err)
	}
	users, row := filepath.Join(t.TempDir(), "users.csv"), ",lab,"+appPassword+"\n"
	w.must(os.WriteFile(users, []byte("username,account,password\nann"+row+"bob"+row+"cat"+row), 0o600))
	w.do("alpha-1", "users", "import", users)
	w.do("alpha-1", "rules", "add", "digest", "--position", "-1")
	w.ann = w.register("ann", "app")
	for _, n := range w.Nodes() {
		w.until(n.Name+" knows the gateways", func() bool { return w.ann.RegisterAt(w.ctx, 1, n.At(lab.SIPPort)) == nil && w.ann.Sleeps() })
	}
	w.ann.Use(w.process("alpha-1").At(lab.SIPPort))
	return w
}

func (w *pushWorld) register(user, app string) *caller.Line {
	phone, err := w.Phone("alpha")
	w.must(err)
	line, err := phone.Register(w.ctx,
		caller.Account{Server: w.process("alpha-1").At(lab.SIPPort), User: user, Password: appPassword, PushApp: app, Tone: 620})
	w.must(err)
	return line
}

func (w *pushWorld) startApp(at string) *linphone.Phone {
	n := w.process(at)
	network, err := w.Callers(n.Site)
	w.must(err)
	return linphone.Start(w.T, linphone.Options{Name: "bob", In: network, Password: appPassword, Push: appPush,
		Registrar: n.At(lab.SIPPort).String() + ";transport=tcp"})
}

func (w *pushWorld) awaitApp(at string) {
	w.until("the app has registered", func() bool { return strings.Contains(w.do("alpha-1", "users", "list"), at+" (push by apns)") })
}

// callBob returns a function that waits for the answer.
func (w *pushWorld) callBob() (answered func() *caller.Call) {
	var c *caller.Call
	result := make(chan error, 1)
	go func() {
		var err error
		c, err = w.ann.Call(w.ctx, "bob")
		result <- err
	}()
	return func() *caller.Call {
		w.Helper()
		w.must(<-result)
		return c
	}
}

func (w *pushWorld) awaitPush() (p pushgateway.Push) {
	w.Helper()
	w.until("a push arrives", func() bool { return len(w.pushes) > 0 })
	return <-w.pushes
}

// wakesAt calls bob, whose app starts at a node when the push has come.
func (w *pushWorld) wakesAt(at string) *linphone.Phone {
	w.Helper()
	answered := w.callBob()
	p := w.awaitPush()
	if d := p.Data; p.Type != "push.call" || d.Token != "SECRET1" || d.Param != "TEAM.org.example.voip" || d.Caller != "ann" {
		w.Errorf("the push is %+v", p)
	}
	app := w.startApp(at)
	w.must(app.Answer(w.ctx, func() error { return nil }), app.Hears(w.ctx, 620, steady))
	w.must(answered().HangUp(w.ctx), app.Closed(w.ctx))
	if trace, err := os.ReadFile(app.Trace()); err != nil || p.Data.SIPCallID == "" || !strings.Contains(string(trace), p.Data.SIPCallID) {
		w.Errorf("the INVITE lacks the Call-ID of the push: %v", err)
	}
	return app
}

func TestPushWakesLinphoneAtAnotherSite(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newPushWorld(t, 3, 1)
	app := w.startApp("alpha-1")
	w.awaitApp("alpha-1")
	app.Kill()
	app = w.wakesAt("beta-1")

	w.must(app.Freeze()) // it keeps its connection, and finds the INVITE there
	answered := w.callBob()
	w.awaitPush()
	w.must(app.Thaw(), answered().HangUp(w.ctx), app.Closed(w.ctx))

	w.must(app.Freeze())
	woken := w.wakesAt("alpha-2")
	app.Kill()
	woken.Kill()
	shown := w.do("alpha-1", "users", "list", "-o", "json")

	w.cut("alpha", "beta")
	w.cut("alpha", "db")
	w.process("alpha-2").Kill()
	w.wakesAt("alpha-3")

	for _, n := range w.Nodes() {
		log, err := os.ReadFile(n.Dir + ".log")
		w.must(err)
		shown += string(log)
	}
	if at := strings.Index(shown, "SECRET"); at >= 0 || len(w.pushes) > 0 {
		t.Errorf("%d further pushes; a token in %.200q", len(w.pushes), shown[max(0, at-100):])
	}
}

func TestPushThatWakesNobody(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newPushWorld(t, 1)
	app, cat := w.startApp("alpha-1"), w.register("cat", "")
	w.awaitApp("alpha-1")
	w.must(app.Freeze())
	answers := func(line *caller.Line, answered func() *caller.Call) {
		t.Helper()
		c, err := line.Ringing(w.ctx)
		w.must(err)
		w.must(c.Answer(w.ctx), answered().HangUp(w.ctx))
	}

	desk := w.register("bob", "")
	answered := w.callBob()
	w.awaitPush()
	answers(desk, answered)
	w.must(desk.Unregister(w.ctx))

	w.do("alpha-1", "users", "forwarding", "bob", "--unregistered", "cat")
	answers(cat, w.callBob())
	app.Kill()
	w.must(w.gateway.Close())
	answers(cat, w.callBob())
	w.until("there is an alarm", func() bool {
		status, err := w.operator.Do(w.ctx, w.Lab, "alpha-1", "status")
		return strings.Contains(fmt.Sprint(status, err), "Push gateway apns fails")
	})

	before := w.do("alpha-1", "users", "list")
	app = w.startApp("alpha-1") // one that is awake needs no gateway
	w.until("the app is back", func() bool { return w.do("alpha-1", "users", "list") != before })
	w.must(app.Answer(w.ctx, func() error { answered = w.callBob(); return nil }))
	w.must(answered().HangUp(w.ctx))
}

func TestNobodyWaitsForAnAppThatGetsNoPush(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newPushWorld(t, 1)
	w.do("alpha-1", "office", "set", "Lab", "--intercom")
	w.register("bob", "app")
	isUnavailable := func(number string, pushes int) {
		t.Helper()
		began := time.Now()
		_, err := w.ann.Call(w.ctx, number)
		refused, is := errors.AsType[*caller.Refused](err)
		if took := time.Since(began); !is || refused.Status != 480 || took >= push.WakeTime || len(w.pushes) != pushes {
			t.Fatalf("%s: %v after %v and %d pushes", number, err, took, len(w.pushes))
		}
	}
	w.status.Store(http.StatusUnprocessableEntity)
	isUnavailable("bob", 1)
	isUnavailable("*80bob", 1)
	w.status.Store(http.StatusGone)
	isUnavailable("bob", 2)
	isUnavailable("bob", 2) // its registration is gone
}
