package callcontrol

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/controlsocket"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/internal/socket"
	"github.com/conclave-voice/conclave/store"
)

type eventResource struct {
	store  store.Tokens
	events *events.Hub
	now    func() time.Time
	live   *liveCalls
}

func registerEvents(s *rest.Server) {
	h := eventResource{store: s.Store, events: s.Events, now: s.Now, live: newLiveCalls(s)}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/events", ID: "read-events", Tag: "Events", Summary: "Stream events",
		Doc:    "This is a WebSocket. " + rest.Prefix + "/asyncapi.json describes its messages.",
		Access: auth.Reader, Asks: true, Streaming: true, Status: http.StatusSwitchingProtocols,
		Errors: []int{http.StatusConflict, http.StatusUpgradeRequired, http.StatusTooManyRequests}}, h.readEvents)
}

// EventsQuery selects a reader's events and its starting point.
type EventsQuery struct {
	rest.Tenant
	Line
	Account string   `query:"account" maxLength:"255" doc:"Only events of this account: id or name"`
	Types   []string `query:"type" maxItems:"30" doc:"Only these types, comma-separated; call matches all call.* types. Default: all but speaker and caption" example:"call,queue.left"`
	Cursor  string   `query:"cursor" maxLength:"4000" doc:"Cursor of the last message received, from any node. Default: start now"`
}

func (h eventResource) readEvents(ctx context.Context, in *struct {
	EventsQuery
	Upgrade string `header:"Upgrade"`
	Origin  string `header:"Origin"`
}) (*huma.StreamResponse, error) {
	who := auth.CallerOf(ctx)
	scope, err := in.Scope(who)
	if err != nil {
		return nil, err
	}
	f := events.Filter{Customer: scope.CustomerID, Customers: scope.Customers, Numbers: h.live.numberForms(in.Line)}
	if f.Account, err = h.live.accountFilter(ctx, in.Account); err != nil {
		return nil, err
	}
	if f.Types, err = events.Types(in.Types); err != nil {
		return nil, err
	}
	if who.Role == store.TokenReceptionist {
		if f.Types, err = receptionistsEvents(f.Types); err != nil {
			return nil, err
		}
	}
	if slices.Contains(f.Types, store.EventCaptionAdded) && !auth.Manager.Allows(who.Role) {
		return nil, problem.New(http.StatusForbidden, "a read-only token may not read captions; leave the type caption out")
	}
	from, err := events.ParseCursor(in.Cursor, h.now())
	switch {
	case err != nil:
		return nil, err
	case h.events.Stats().Readers >= events.MaxReaders:
		return nil, problem.New(http.StatusTooManyRequests, "%s", events.ErrTooMany)
	}
	if err := h.events.Ready(); err != nil {
		return nil, problem.New(http.StatusConflict, "the event stream is not available yet: %s", err)
	}
	release, err := h.events.ReserveReader(who.Scope.CustomerID)
	if err != nil {
		return nil, problem.New(http.StatusTooManyRequests, "%s", err)
	}
	if sub := controlsocket.SubscriptionOf(ctx); sub != nil {
		return &huma.StreamResponse{Body: func(huma.Context) {
			defer release()
			allowed := tokenCheck(h.store, h.now, who)
			sub.Ended(h.events.Read(ctx, f, from, sub, func() error { return allowed(ctx) }))
		}}, nil
	}
	if !strings.EqualFold(in.Upgrade, "websocket") {
		release()
		return nil, problem.New(http.StatusUpgradeRequired, "events need a WebSocket; open one to this address, or run: conclave events")
	}
	return &huma.StreamResponse{Body: func(c huma.Context) {
		defer release()
		r, w := humachi.Unwrap(c)
		if isForeignPage(r, who) {
			problem.Write(w, problem.New(http.StatusForbidden, "the origin %s may not read events with your session", problem.Excerpt(in.Origin)))
			return
		}
		if conn, err := socket.Accept(w, r, maxClientMessage); err == nil {
			h.stream(conn, who, f, from)
		}
	}}, nil
}

// maxClientMessage bounds a message from a reader, in bytes. Such messages are ignored.
const maxClientMessage = 1 << 10

// checkEvery bounds how long a reader still gets events after its token has ended.
const checkEvery = 3 * time.Second

var errTokenGone = errors.New("the token is no longer valid")

// stream sends events to a reader, and finally the reason for closing.
func (h eventResource) stream(conn *socket.Conn, who auth.Caller, f events.Filter, from events.Cursor) {
	ctx, gone := context.WithCancel(context.Background())
	var reading sync.WaitGroup
	defer reading.Wait()
	reading.Go(func() { // handles pings and the close
		defer gone()
		for _, _, err := conn.Read(); err == nil; _, _, err = conn.Read() {
		}
	})
	allowed := tokenCheck(h.store, h.now, who)
	err := h.events.Read(ctx, f, from, conn, func() error { return allowed(ctx) })
	conn.Abandon(problem.Truncate(err.Error(), 100))
}

// tokenCheck returns a function for one goroutine, which fails once the caller's token or session has ended.
func tokenCheck(db store.Tokens, now func() time.Time, who auth.Caller) func(context.Context) error {
	checked := now()
	return func(ctx context.Context) error {
		if who.Secret == "" || now().Sub(checked) < checkEvery {
			return nil
		}
		checked = now()
		within, cancel := context.WithTimeout(ctx, auth.Timeout)
		defer cancel()
		now, err := auth.VerifyToken(within, db, checked, who.Secret)
		if errors.As(err, new(huma.StatusError)) || err == nil && now.AtSwitchboard().Scope != who.Scope {
			return errTokenGone
		}
		return nil
	}
}
