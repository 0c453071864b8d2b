package push

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	reloadInterval = time.Second
	requestTimeout = 10 * time.Second
	// problemTime is how long a failure is reported if no request follows it.
	problemTime = 15 * time.Minute
)

var (
	errNoGateway = errors.New("no push gateway serves the app")
	errGone      = errors.New("the app's token is no longer valid")
	errRefused   = errors.New("the gateway has refused the app's parameters")
)

// Gateways has the operator's gateways in memory. Any goroutine may use it.
type Gateways struct {
	// List must work without the database.
	List func(context.Context) ([]store.PushGateway, error)
	// Post sends a signed request, and returns the HTTP status.
	Post   func(ctx context.Context, to store.PushGateway, kind store.EventType, data any) (int, error)
	Clock  clockwork.Clock
	Logger hclog.Logger
	// Sent and Failed count pushes.
	Sent, Failed atomic.Int64

	mu       sync.Mutex
	all      []store.PushGateway
	problems []Problem
}

// Problem says that the last request to a gateway has failed.
type Problem struct {
	Gateway store.PushGatewayID
	Since   time.Time
	Detail  string

	last time.Time
}

// Run follows the operator's changes until ctx is done.
func (g *Gateways) Run(ctx context.Context) error {
	for range pacing.Every(ctx, pacing.Aligned(g.Clock), reloadInterval) {
		g.Load(ctx)
	}
	return nil
}

// Load reads the gateways. If that fails, the known ones stay.
func (g *Gateways) Load(ctx context.Context) {
	all, err := g.List(ctx)
	if err != nil {
		g.Logger.Debug("reading the push gateways failed", "error", err)
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	changed := !slices.Equal(g.all, all)
	g.all, g.problems = all, slices.DeleteFunc(g.problems, func(p Problem) bool { return changed || g.Clock.Since(p.last) > problemTime })
}

func (g *Gateways) current() []store.PushGateway {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.all
}

// Providers is for signaling.Register.AcceptPush.
func (g *Gateways) Providers(app signaling.Push) (providers []string) {
	query := app.Token == "" && app.Param == ""
	for _, gateway := range g.current() {
		if gateway.Serves(app.Provider, app.Param) || query && (app.Provider == "" || app.Provider == gateway.Provider) {
			providers = append(providers, gateway.Provider)
		}
	}
	return providers
}

// of returns the gateway that names an app most exactly.
func (g *Gateways) of(app signaling.Push) (best store.PushGateway, found bool) {
	for _, gateway := range g.current() {
		if gateway.Serves(app.Provider, app.Param) && (!found || len(gateway.App) > len(best.App)) {
			best, found = gateway, true
		}
	}
	return best, found
}

// send makes one attempt, because a late push would ring for a call that is over.
func (g *Gateways) send(ctx context.Context, app signaling.Push, kind store.EventType, ttl time.Duration, c Call) error {
	to, found := g.of(app)
	m := messageTo(app, kind)
	if !found || m.Token == "" {
		return errNoGateway
	}
	m.TTL, m.Call = int(ttl/time.Second), c
	request, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	g.Sent.Add(1)
	status, err := g.Post(request, to, kind, m)
	var refusal error // which any phone can cause, and so is no problem of the gateway
	switch {
	case err != nil && ctx.Err() != nil:
		return err
	case status == http.StatusGone:
		refusal = errGone
	case status == http.StatusUnprocessableEntity:
		refusal = errRefused
	case err == nil && status/100 != 2:
		err = fmt.Errorf("the gateway answered %d %s", status, http.StatusText(status))
	}
	g.note(to.ID, err)
	if err != nil || refusal != nil {
		g.Failed.Add(1)
	}
	return cmp.Or(err, refusal)
}

func (g *Gateways) note(id store.PushGatewayID, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := g.Clock.Now().UTC()
	switch i := slices.IndexFunc(g.problems, func(p Problem) bool { return p.Gateway == id }); {
	case err != nil && i < 0:
		g.Logger.Warn("push gateway failed", "gateway", id, "error", err)
		g.problems = append(g.problems, Problem{id, now, err.Error(), now})
	case err != nil:
		g.problems[i].Detail, g.problems[i].last = err.Error(), now
	case i >= 0:
		g.problems = slices.Delete(g.problems, i, i+1)
	}
}

// Problems returns the gateways that fail at this node.
func (g *Gateways) Problems() []Problem {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.Clone(g.problems)
}
