package usage

import (
	"context"
	"net/http"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/pricing"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

type xdrResource struct {
	store interface {
		lookup.Store
		backend.Records
	}
	exporter exporter
}

func registerXDRs(s *rest.Server) {
	h := xdrResource{store: s.Store, exporter: newExporter(s)}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/xdrs", ID: "list-xdrs", Tag: "Usage records",
		Summary: "List usage records", Access: auth.Reader}, h.listXDRs)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/xdrs/export", ID: "export-xdrs", Tag: "Usage records",
		Streaming: true, Export: true, Asks: true, Audited: true,
		Summary: "Export usage records as CSV, JSON lines or XLSX",
		Doc: "One usage record per line. To resume an interrupted export, pass the id of the last complete line as after. " +
			"With order=arrived, the same request fetches the usage records that are new since then.",
		Access: auth.Reader}, h.exportXDRs)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/xdrs/corrections", ID: "export-corrections", Tag: "Usage records",
		Streaming: true, Export: true, Asks: true, Audited: true,
		Summary: "Export corrections of usage records as CSV, JSON lines or XLSX",
		Doc: "One correction per line, with the id of its usage record, in order of arrival. " +
			"To fetch new ones, pass the id of the last complete line " +
			"as after. The total charged is the sum of the usage records' amount and the corrections' difference.",
		Access: auth.Reader}, h.exportCorrections)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/xdrs/{xdr}", ID: "get-xdr", Tag: "Usage records",
		Summary: "Show a usage record", Access: auth.Reader, Errors: []int{http.StatusNotFound}}, h.getXDR)
}

// Usage selects usage records.
type Usage struct {
	rest.Window
	rest.Tenant
	Account string `query:"account" maxLength:"255" doc:"Only events of this account: id or name"`
	Room    string `query:"room" maxLength:"64" doc:"Only those of this room: its id"`

	Conference string `query:"conference" maxLength:"64" doc:"Only those of this conference: its id. Needs from and to"`
}

// Ordered selects usage records in an order.
type Ordered struct {
	Usage
	Order string `query:"order" enum:"ended,arrived" default:"ended" doc:"ended: by the stay's end time. arrived: by arrival in the database, so that resuming after your last usage record returns each one exactly once, including those delayed by an outage"`
}

// list is the list of records that is asked for.
func (h xdrResource) list(in Ordered) listing {
	if in.Order == "arrived" {
		return h.store.NewXDRs
	}
	return h.store.ListXDRs
}

// listing is a list of usage records in the store.
type listing func(context.Context, store.Scope, store.XDRFilter, store.Page) ([]store.XDR, error)

// usageFilter converts the query to a filter within the caller's scope.
func usageFilter(ctx context.Context, db lookup.Store, in Usage) (store.Scope, store.XDRFilter, error) {
	f := store.XDRFilter{RoomID: store.RoomID(in.Room), ConferenceID: store.ConferenceID(in.Conference), From: in.From, To: in.To}
	if in.Conference != "" && (in.From.IsZero() || in.To.IsZero()) {
		return store.Scope{}, f, problem.New(http.StatusUnprocessableEntity, "conference needs from and to: give the times of its start and end")
	}
	if err := in.Check(); err != nil {
		return store.Scope{}, f, err
	}
	scope, err := in.Scope(auth.CallerOf(ctx))
	if err != nil || in.Account == "" {
		return scope, f, err
	}
	a, err := lookup.AccountIn(ctx, db, in.Account)
	f.AccountID = a.ID
	return scope, f, err
}

func xdrView(x store.XDR) v1.XDR {
	return v1.XDR{ID: string(x.ID), ConferenceID: string(x.ConferenceID), RoomID: string(x.RoomID), RoomName: x.RoomName,
		CustomerID: string(x.CustomerID), AccountID: string(x.AccountID), CallID: string(x.CallID), Service: string(x.Service),
		Caller: x.Caller, Called: x.Called, Ingress: rest.PlaceView(x.Ingress), Focus: rest.PlaceView(x.Focus), Epoch: x.Epoch,
		StartedAt: x.StartedAt, EndedAt: x.EndedAt, DurationSeconds: int64(x.Duration / time.Second),
		WaitedSeconds: int64(x.Waited / time.Second), BilledSeconds: int64(x.Billed / time.Second), Rate: pricing.RateView(x.Currency)(x.Rate),
		Amount: x.Amount, Currency: x.Currency, Cause: string(x.Cause), Quality: x.Quality, Inbound: scoreView(x.Inbound),
		Outbound: scoreView(x.Outbound), RecordedAt: x.RecordedAt, Provisional: x.Provisional, Correction: correctionView(x.Correction),
		RecordUser: v1.RecordUser{User: store.LocalName(x.User.Name), UserID: x.User.Key}}
}

// XDRFor shows a record, to operators with what its carrier charges.
func XDRFor(c auth.Caller) func(store.XDR) v1.XDR {
	return func(x store.XDR) v1.XDR {
		v := xdrView(c.Scope.ShownRecord(x))
		if auth.Operator.Allows(c.Role) {
			v.Carrier, v.CostCurrency = x.Carrier, x.CostCurrency
			if x.CostCurrency != "" {
				v.Cost = &x.Cost
			}
		}
		return v
	}
}

func correctionView(c store.Correction) v1.Correction {
	if c.At.IsZero() {
		return v1.Correction{}
	}
	return v1.Correction{At: c.At, EndedAt: c.EndedAt, DurationSeconds: int64(c.Duration / time.Second),
		BilledSeconds: int64(c.Billed / time.Second), Amount: c.Amount, Cause: string(c.Cause)}
}

func scoreView(s store.Score) v1.Score {
	return v1.Score{MOS: float64(s.MOS) / 100, WorstMOS: float64(s.WorstMOS) / 100, Loss: float64(s.Loss) / 10_000}
}

func (h xdrResource) listXDRs(ctx context.Context, in *struct {
	Ordered
	rest.Paging
}) (*rest.Reply[v1.Page[v1.XDR]], error) {
	scope, f, err := usageFilter(ctx, h.store, in.Usage)
	if err != nil {
		return nil, err
	}
	rows, err := h.list(in.Ordered)(ctx, scope, f, in.Page())
	if err != nil {
		return nil, err
	}
	return rest.PageOf(in.Page(), rows, func(x store.XDR) string { return string(x.ID) }, XDRFor(auth.CallerOf(ctx))), nil
}

func (h xdrResource) getXDR(ctx context.Context, in *struct {
	XDR string `path:"xdr" maxLength:"64" doc:"The participant's id, or that of its voice call"`
}) (*rest.Reply[v1.XDR], error) {
	x, err := h.store.XDR(ctx, auth.CallerOf(ctx).Scope, store.ParticipantID(in.XDR))
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.XDR]{Body: XDRFor(auth.CallerOf(ctx))(x)}, nil
}
