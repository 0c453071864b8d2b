package callcontrol

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"sync"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/controlsocket"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
)

// SocketPath is the path of the control WebSocket, below [rest.Prefix].
const SocketPath = "/socket"

func registerControlSocket(s *rest.Server) {
	operations := sync.OnceValue(func() controlsocket.Operations { return controlsocket.OperationsOf(s.Huma.OpenAPI()) })
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: SocketPath, ID: "open-socket", Tag: "Events",
		Summary: "Send commands and read events on one WebSocket",
		Doc:     rest.Prefix + "/asyncapi.json describes its messages. Each command requires the role of its operation.",
		Access:  auth.Reader, Asks: true, Streaming: true, Status: http.StatusSwitchingProtocols,
		Errors: []int{http.StatusUpgradeRequired, http.StatusTooManyRequests}},
		func(ctx context.Context, in *struct {
			Upgrade string `header:"Upgrade"`
		}) (*huma.StreamResponse, error) {
			if !strings.EqualFold(in.Upgrade, "websocket") {
				return nil, problem.New(http.StatusUpgradeRequired, "this address needs a WebSocket; see %s/asyncapi.json", rest.Prefix)
			}
			who := auth.CallerOf(ctx)
			return &huma.StreamResponse{Body: func(c huma.Context) {
				r, w := humachi.Unwrap(c)
				if isForeignPage(r, who) {
					problem.Write(w, problem.New(http.StatusForbidden, "the origin %s may not open a socket with your session",
						problem.Excerpt(r.Header.Get("Origin"))))
					return
				}
				s.Sockets.Serve(w, r, controlsocket.Client{Customer: who.Scope.CustomerID, Allowed: tokenCheck(s.Store, s.Now, who),
					API: s.Huma.Adapter(), Operations: operations()})
			}}, nil
		})
}

// isForeignPage reports whether another site's page opens a WebSocket with a person's session. Browsers send their cookies for any page.
func isForeignPage(r *http.Request, who auth.Caller) bool {
	origin := r.Header.Get("Origin")
	page, err := url.Parse(origin)
	return who.Person != "" && origin != "" && (err != nil || page.Host != r.Host)
}
