package captures

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/sip/capture/ondemand"
	"github.com/conclave-voice/conclave/store"
)

const defaultDuration = 5 * time.Minute

type resource struct {
	captures *ondemand.Coordinator
	targets  targets
}

// InCapture is a capture in a path.
type InCapture struct {
	Capture ondemand.ID `path:"capture" maxLength:"64" doc:"Id"`
}

// Register adds the operations. None needs the database.
func Register(s *rest.Server) {
	const tag = "Captures"
	h, notFound := resource{s.Captures, targets{s.Copy, s.Realm, s.Country}}, []int{http.StatusNotFound}
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/captures", ID: "start-capture", Tag: tag, Access: auth.Operator,
		Summary: "Capture the SIP of a user, a number, a carrier or an address at all nodes",
		Doc:     "The nodes keep up to 8 captures in memory, each until 24 hours after its end.",
		Asks:    true, Status: http.StatusCreated, Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.start)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/captures", ID: "list-captures", Tag: tag, Access: auth.Operator,
		Summary: "List captures, the latest first", Asks: true}, h.list)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/captures/{capture}", ID: "get-capture", Tag: tag, Access: auth.Operator,
		Summary: "Show a capture, and what it lacks", Asks: true, Errors: notFound}, h.get)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/captures/{capture}/stop", ID: "stop-capture", Tag: tag,
		Access: auth.Operator, Summary: "Stop a capture, and keep its messages", Asks: true, Errors: notFound}, h.stop)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/captures/{capture}/file", ID: "download-capture", Tag: tag,
		Access: auth.Operator, Summary: "Download a capture as pcapng", Doc: "Secrets are masked. A running capture yields its messages so far.",
		Asks: true, Streaming: true, Audited: true, Errors: notFound}, h.download)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/captures/{capture}", ID: "remove-capture", Tag: tag,
		Access: auth.Operator, Summary: "Remove a capture", Asks: true, Errors: notFound}, h.remove)
}

func (h resource) start(ctx context.Context, in *struct{ Body v1.NewCapture }) (*rest.Reply[v1.Capture], error) {
	target, filter, err := h.targets.resolve(ctx, in.Body.CaptureTarget)
	if err != nil {
		return nil, err
	}
	c, err := h.captures.Start(ctx, target, filter, cmp.Or(time.Duration(in.Body.Seconds)*time.Second, defaultDuration))
	if err == nil {
		audit(ctx, c)
	}
	return reply(c, err)
}

func (h resource) list(ctx context.Context, _ *rest.None) (*rest.Reply[v1.Page[v1.Capture]], error) {
	return rest.Unpaged(h.captures.List(ctx), view), nil
}

func (h resource) get(ctx context.Context, in *InCapture) (*rest.Reply[v1.Capture], error) {
	return reply(h.captures.Get(ctx, in.Capture))
}

func (h resource) stop(ctx context.Context, in *InCapture) (*rest.Reply[v1.Capture], error) {
	return reply(h.captures.Stop(ctx, in.Capture))
}

func (h resource) remove(ctx context.Context, in *InCapture) (*rest.Empty, error) {
	return &rest.Empty{}, withStatus(h.captures.Remove(ctx, in.Capture))
}

func (h resource) download(ctx context.Context, in *InCapture) (*huma.StreamResponse, error) {
	file, err := h.captures.Collect(ctx, in.Capture)
	if err != nil {
		return nil, withStatus(err)
	}
	audit(ctx, file.Capture)
	return &huma.StreamResponse{Body: func(hc huma.Context) {
		hc.SetHeader("Content-Type", "application/x-pcapng")
		hc.SetHeader("Content-Disposition", "attachment; filename="+string(file.ID)+".pcapng")
		hc.SetHeader("Cache-Control", "no-store")
		_ = file.Write(hc.BodyWriter()) // it fails only if the client has left
	}}, nil
}

// audit puts the target into the request's audit entry, which outlasts the capture.
func audit(ctx context.Context, c ondemand.Capture) {
	rest.SetAuditObject(ctx, store.Object{Kind: "capture", ID: string(c.ID)}, "")
	seconds := int(c.End.Sub(c.Start).Seconds())
	rest.ChangedOutsideStore(ctx, v1.NewCapture{}, v1.NewCapture{CaptureTarget: view(c).CaptureTarget, Seconds: seconds})
}

func reply(c ondemand.Capture, err error) (*rest.Reply[v1.Capture], error) {
	return &rest.Reply[v1.Capture]{Body: view(c)}, withStatus(err)
}

func withStatus(err error) error {
	switch {
	case errors.Is(err, ondemand.ErrNotFound):
		return problem.New(http.StatusNotFound, "%v", err)
	case errors.Is(err, ondemand.ErrTooMany):
		return problem.New(http.StatusConflict, "%v", err)
	case errors.Is(err, ondemand.ErrTransfer):
		return problem.New(http.StatusServiceUnavailable, "%v", err)
	}
	return err
}

func view(c ondemand.Capture) v1.Capture {
	t := c.Target
	v := v1.Capture{ID: string(c.ID), State: "finished", StartedAt: c.Start, EndsAt: c.End, ExpiresAt: c.Expiry(),
		CaptureTarget: v1.CaptureTarget{User: t.User, Number: t.Number, Carrier: t.Carrier, Address: t.Address},
		Messages:      c.Messages, Truncated: len(c.Truncated) > 0, Warnings: c.Warnings()}
	if c.Running {
		v.State = "running"
	}
	for _, m := range c.Missing {
		v.Silent = append(v.Silent, v1.SilentNode{Place: rest.PlaceView(m.Node), Problem: m.Problem})
	}
	return v
}
