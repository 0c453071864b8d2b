package rest

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/cluster/rpc"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/office/websession"
	"github.com/conclave-voice/conclave/store"
)

func newAuth(c backend.Config) *auth.Service {
	return auth.New(auth.Config{Store: c.Store, Query: c.Database.Do, Open: c.Open, Guard: c.Guard, Mail: c.Mail,
		PortalURL: c.PortalURL, Provider: c.Provider, Clock: c.Clock, Logger: c.Logger, Cluster: c.Cluster,
		SIPUsers: auth.SIPUsers{Directory: c.Copy, Realm: c.Realm, Mailboxes: c.Mailboxes, Keys: c.LinkKeys,
			SignOuts: websession.NewSignOuts(c.OfficeState),
			OnSignIn: func(ctx context.Context, u store.SIPUser, customer store.CustomerID) {
				SetAuditObject(ctx, store.Object{Kind: "sip-user", ID: u.Address(), Name: u.Username}, customer)
			}},
		OnSignIn: func(ctx context.Context, p store.Person) {
			SetAuditObject(ctx, store.Object{Kind: "person", ID: string(p.ID), Name: p.Name}, p.CustomerID)
		}})
}

// AuthorOf returns the caller as a conference's history names it.
func AuthorOf(ctx context.Context) conference.By { return conference.By{API: auth.CallerOf(ctx).Name} }

// admit is the middleware that authenticates a request and checks the caller's role against the operation's access level.
func (s *Server) admit(ctx huma.Context, next func(huma.Context)) {
	e, ok := ctx.Operation().Metadata[metaEndpoint].(Endpoint)
	r, _ := humachi.Unwrap(ctx)
	if e.Access == auth.Public {
		if err := auth.CheckOrigin(r); err != nil {
			p, _ := backend.AsProblem(err)
			s.refuse(ctx, p)
			return
		}
		next(ctx)
		return
	}
	who, err := s.Auth.Authenticate(ctx.Context(), r)
	if err != nil {
		s.refuseUnauthenticated(ctx, err)
		return
	}
	if s.Connections != nil {
		s.Connections.Authenticated(ctx.Context())
	}
	if !ok || !e.Allows(who.Role) && !e.needsOwnPhone(who) {
		s.refuse(ctx, e.forbidden(who))
		return
	}
	who, err = actingCaller(ctx.Context(), s.Auth, e, who)
	if err != nil {
		s.refuseUnauthenticated(ctx, err)
		return
	}
	auth.ActAs(ctx.Context(), who)
	if refusal := checkOwnUser(ctx, who); refusal != nil {
		s.refuse(ctx, refusal)
		return
	}
	next(huma.WithContext(ctx, rpc.WithToken(ctx.Context(), who.Secret)))
}

func (e Endpoint) forbidden(who auth.Caller) huma.StatusError {
	return problem.New(http.StatusForbidden, "the token %q has the role %s. %s", who.Name, who.Role, e.requirement())
}

func (s *Server) refuseUnauthenticated(ctx huma.Context, err error) {
	p, internal := backend.AsProblem(s.Database.Explain(ctx.Context(), err))
	if p.GetStatus() == http.StatusServiceUnavailable {
		p = problem.New(http.StatusServiceUnavailable,
			"cannot check the token: %s, and this node's replica cannot confirm it; try another node", backend.ErrUnavailable)
	}
	if internal && ctx.Context().Err() == nil {
		s.Logger.Error("API token check failed", "error", err)
	}
	if p.GetStatus() == http.StatusUnauthorized {
		ctx.SetHeader("WWW-Authenticate", "Bearer") // RFC 6750, section 3
	}
	s.refuse(ctx, p)
}

func (s *Server) refuse(ctx huma.Context, p huma.StatusError) {
	_ = huma.WriteErr(s.Huma, ctx, p.GetStatus(), p.Error()) // fails only if the client has gone
}

// audit is the outermost middleware. It logs every request, and adds rejected ones to the audit trail. It never logs a body,
// which may hold access codes and passwords.
func (s *Server) audit(ctx huma.Context, next func(huma.Context)) {
	r, _ := humachi.Unwrap(ctx)
	authCtx, who := auth.NewContext(ctx.Context(), r)
	o := auditedRequestOf(ctx)
	next(huma.WithContext(ctx, context.WithValue(authCtx, auditedRequestKey{}, o)))
	s.refused(ctx, o, *who)
	op, u := ctx.Operation(), ctx.URL()
	line := []any{"operation", op.OperationID, "path", u.Path, "who", who.Name, "source", ctx.RemoteAddr(), "status", ctx.Status()}
	if op.Method == http.MethodGet {
		s.Logger.Debug("request", line...)
		return
	}
	s.Logger.Info("audit", line...)
}
