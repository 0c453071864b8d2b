package callcontrol

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/controlsocket"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/jambonz/tunnel"
	"github.com/conclave-voice/conclave/store"
)

// applicationClients has the commands by which a socket becomes the application of calls. They work without the database.
type applicationClients struct {
	hub  *tunnel.Hub
	live *liveCalls
}

type inClient struct {
	Application string `path:"application" maxLength:"255" doc:"Id or name"`
}

func registerApplicationClients(s *rest.Server) {
	h := applicationClients{s.Clients, newLiveCalls(s)}
	e := rest.Endpoint{Path: "/applications/{application}/client", Tag: ControlTag, Access: auth.Manager, Asks: true,
		Errors: []int{http.StatusNotFound, http.StatusConflict, http.StatusUpgradeRequired}}
	const onSocket = "It works only as a command on " + rest.Prefix + SocketPath + ". "
	e.Method, e.ID, e.Summary = http.MethodPut, "take-calls", "Take an application's calls on this socket"
	e.Doc = onSocket + "The application's URL must be " + store.ClientURL
	rest.Register(s, e, h.take)
	e.Method, e.ID, e.Summary = http.MethodDelete, "release-calls", "Take no further calls of an application on this socket"
	e.Doc = onSocket + "The socket keeps the calls that it has."
	rest.Register(s, e, h.release)
}

// find returns an application, and the socket of the request.
func (h applicationClients) find(ctx context.Context, in *inClient) (store.Program, *tunnel.Client, error) {
	app, err := h.live.replica.Application(ctx, auth.CallerOf(ctx).Scope, in.Application)
	if err != nil {
		return app, nil, err
	}
	rest.SetAuditObject(ctx, store.Object{Kind: "application", ID: string(app.ID), Name: app.Name}, app.CustomerID)
	calls := controlsocket.CallsOf(ctx)
	if calls == nil {
		return app, nil, problem.New(http.StatusUpgradeRequired, "send this as a command on the WebSocket %s", rest.Prefix+SocketPath)
	}
	return app, calls.Client(h.hub), nil
}

func (h applicationClients) take(ctx context.Context, in *inClient) (*rest.Empty, error) {
	app, client, err := h.find(ctx, in)
	if err != nil {
		return nil, err
	}
	if app.URL != store.ClientURL {
		return nil, problem.New(http.StatusConflict, "the application's calls do not go to clients; set its url to %q", store.ClientURL)
	}
	if err := client.Take(app); err != nil {
		return nil, problem.New(http.StatusConflict, "%s", err)
	}
	return &rest.Empty{}, nil
}

func (h applicationClients) release(ctx context.Context, in *inClient) (*rest.Empty, error) {
	app, client, err := h.find(ctx, in)
	if err != nil {
		return nil, err
	}
	client.Release(app.ID)
	return &rest.Empty{}, nil
}
