package push

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/registrar"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

func TestOnlyCallsUseVoIPTokens(t *testing.T) {
	for _, c := range []struct{ provider, param, token, call, refresh string }{
		{"apns", "T.app.voip&remote", "A:voip&B:remote", "T.app.voip A", "T.app B"},
		{"apns.dev", "T.app.remote&voip", "B:remote&A:voip", "T.app.voip A", "T.app B"},
		{"apns", "T.app.voip", "A", "T.app.voip A", "T.app "},
		{"apns", "T.app", "B", "T.app B", "T.app B"},
		{"fcm", "123", "a:b", "123 a:b", "123 a:b"},
	} {
		for kind, want := range map[store.EventType]string{typeCall: c.call, typeRefresh: c.refresh} {
			if m := messageTo(signaling.Push{Provider: c.provider, Param: c.param, Token: c.token}, kind); m.Param+" "+m.Token != want {
				t.Errorf("%s to %+v: %+v", kind, c, m)
			}
		}
	}
}

func TestTheMostExactGatewayServes(t *testing.T) {
	g := Gateways{all: []store.PushGateway{{ID: "any", Provider: "apns"}, {ID: "app", Provider: "apns", App: "T.app"}}}
	for param, want := range map[string]store.PushGatewayID{"T.app.voip": "app", "T.app": "app", "T.apple": "any"} {
		if got, _ := g.of(signaling.Push{Provider: "apns", Param: param}); got.ID != want {
			t.Errorf("%s has the gateway %s", param, got.ID)
		}
	}
}

// site runs in a synctest bubble. Each user is a customer.
type site struct{ Config }

func (site) User(_ context.Context, name string) (store.SIPUser, store.CustomerID) {
	return store.SIPUser{Username: name}, store.CustomerID(name)
}

func newSite(post func(context.Context, message) (int, error)) site {
	clock := clockwork.NewRealClock()
	g := &Gateways{Clock: clock, Logger: hclog.NewNullLogger(), all: []store.PushGateway{{ID: "android", Provider: "fcm"}}}
	g.Post = func(ctx context.Context, _ store.PushGateway, _ store.EventType, m any) (int, error) {
		return post(ctx, m.(message))
	}
	return site{Config{g, registrar.NewService(&call.Node{Config: call.Config{Clock: clock}}, "", nil), site{}, clock}}
}

func (s site) register(u store.SIPUser) registrar.Binding {
	now := time.Now()
	b := registrar.Binding{User: u.Username, Proof: registrar.ProofOf(u), Push: &signaling.Push{Provider: "fcm", Token: u.Username},
		Changed: now, Until: now.Add(time.Hour), Keep: now.Add(time.Hour)}
	s.Registrar.Bindings.Learn([]registrar.Binding{b}, now)
	return b
}

var bob = store.SIPUser{Username: "bob"}

func TestWake(t *testing.T) {
	const hangs, never = 0, time.Minute
	for _, c := range []struct {
		status             int
		registers, takes   time.Duration
		problems, bindings int
	}{
		{200, time.Second, time.Second, 0, 1},
		{200, never, WakeTime, 0, 1},
		{hangs, time.Second, time.Second, 0, 1},
		{hangs, 12 * time.Second, 12 * time.Second, 1, 1},
		{500, never, 0, 1, 1},
		{422, never, 0, 0, 1},
		{410, never, 0, 0, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newSite(func(ctx context.Context, _ message) (int, error) {
				if c.status == hangs {
					<-ctx.Done()
				}
				return c.status, ctx.Err()
			})
			w, began, unreachable := NewWaker(s.Config), time.Now(), make(chan struct{})
			close(unreachable)
			go w.Run(t.Context())
			defer time.AfterFunc(c.registers, func() { s.register(bob) }).Stop()
			_, err := w.Wake(t.Context(), s.register(bob), Call{}, unreachable)
			took, problems, bindings := time.Since(began), s.Gateways.Problems(), s.Registrar.Bindings.Count(time.Now())
			if (err != nil) != (c.registers == never) || took.Truncate(time.Second) != c.takes || len(problems) != c.problems ||
				bindings != c.bindings {
				t.Errorf("%+v: %v after %v, with %v and %d bindings", c, err, took, problems, bindings)
			}
		})
	}
}

func TestARefusalShortensTheWaitForASilentApp(t *testing.T) {
	for status, want := range map[int]int{410: 0, 422: 1} {
		synctest.Test(t, func(t *testing.T) {
			s, began := newSite(func(context.Context, message) (int, error) { return status, nil }), time.Now()
			_, err := NewWaker(s.Config).Wake(t.Context(), s.register(bob), Call{}, nil)
			took, bindings := time.Since(began), s.Registrar.Bindings.Count(time.Now())
			if !IsRefusal(err) || took != ResponseTime || bindings != want {
				t.Errorf("%d: %v after %v, with %d bindings", status, err, took, bindings)
			}
		})
	}
}

func TestACustomerHasItsShareOfWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(func(context.Context, message) (int, error) { return 200, nil })
		w, app := NewWaker(s.Config), s.register(bob)
		for range customerWaits {
			go w.Wake(t.Context(), app, Call{}, nil)
		}
		synctest.Wait()
		_, own := w.Wake(t.Context(), app, Call{}, nil)
		_, other := w.Wake(t.Context(), s.register(store.SIPUser{Username: "eve"}), Call{}, nil)
		if !errors.Is(own, quota.ErrShare) || !errors.Is(other, errAsleep) || s.Gateways.Sent.Load() != customerWaits+1 {
			t.Errorf("its own: %v; another's: %v; %d pushes", own, other, s.Gateways.Sent.Load())
		}
	})
}

func TestRemindersBeforeTheExpiry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var left []int
		s := newSite(func(_ context.Context, m message) (int, error) {
			left = append(left, m.TTL)
			return 200, nil
		})
		s.register(bob)
		s.register(store.SIPUser{Username: "eve", HA1MD5: "of an old password"})
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Hour)
		defer cancel()
		go Refresher{s.Config, func() bool { return false }}.Run(ctx)
		if err := (Refresher{s.Config, func() bool { return true }}).Run(ctx); err != nil || !slices.Equal(left, []int{900, 180, 60}) {
			t.Errorf("pushes with %v seconds left: %v", left, err)
		}
	})
}
