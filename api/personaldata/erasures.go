package personaldata

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

type erasureResource struct {
	backend.PersonalData
	subjects subjects
	now      func() time.Time
}

func registerErasures(s *rest.Server) {
	h := erasureResource{PersonalData: s.PersonalData, subjects: newSubjects(s), now: s.Now}
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/erasures", ID: "add-erasure", Tag: rest.PersonalDataTag,
		Summary: "Erase the data of a number, a user or a customer",
		Doc: "It runs in the background, and cannot be undone. Amounts and later calls are kept. " +
			"Usage records and traces that the operator still needs are deferred. " +
			"Only an operator or a reseller may erase a whole customer.",
		Access: auth.Manager, Status: http.StatusCreated,
		Errors: []int{http.StatusNotFound, http.StatusConflict, http.StatusTooManyRequests}}, h.add)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/erasures", ID: "list-erasures", Tag: rest.PersonalDataTag,
		Summary: "List erasures", Doc: "Customers and resellers see their own requests.", Access: auth.Manager}, h.list)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/erasures/{erasure}", ID: "get-erasure", Tag: rest.PersonalDataTag,
		Summary: "Show an erasure", Access: auth.Manager, Errors: []int{http.StatusNotFound}}, h.get)
	registerPersonalExport(s)
}

func erasureView(reader store.Scope, e personal.Erasure) v1.Erasure {
	v := v1.Erasure{ID: string(e.ID), Kind: string(e.Subject.Kind), CustomerID: string(e.Subject.Customer), DryRun: e.DryRun,
		State: string(e.State), RequestedAt: e.At, Until: e.Until, Records: e.Counts, Kept: e.Kept}
	for _, d := range e.Deferred {
		v.Deferred = append(v.Deferred, deferralView(reader, d))
	}
	return v
}

func deferralView(reader store.Scope, d personal.Deferral) v1.Deferral {
	v := v1.Deferral{Kind: strings.ReplaceAll(string(d.Kind), "_", "-")}
	if len(d.Holds) == 0 {
		v.Until = d.Until
	}
	if reader.CustomerID == "" {
		for _, id := range d.Holds {
			v.Holds = append(v.Holds, string(id))
		}
	}
	return v
}

func subjectUseView(u personal.Use) v1.SubjectUse {
	return v1.SubjectUse{Kind: u.Kind, Name: u.Name, CustomerID: string(u.Customer)}
}

func (h erasureResource) add(ctx context.Context, in *struct{ Body v1.NewErasure }) (*rest.Reply[v1.Erasure], error) {
	who := auth.CallerOf(ctx)
	subject, err := h.subjects.resolve(ctx, in.Body.Subject)
	if err != nil {
		return nil, err
	}
	if subject.Kind == personal.Customer && !who.Administers() {
		return nil, problem.New(http.StatusForbidden, "only an operator or a reseller may erase a whole customer; name a number or a user")
	}
	if err := h.checkLimits(ctx, who.Scope); err != nil {
		return nil, err
	}
	e, err := h.Eraser.Start(ctx, subject.Subject, who.Scope, in.Body.DryRun)
	if err != nil {
		return nil, err
	}
	rest.SetAuditObject(ctx, store.Object{Kind: "erasure", ID: string(e.ID)}, subject.Customer)
	rest.ChangedOutsideStore(ctx, nil, map[string]any{"kind": subject.Kind, "dryRun": e.DryRun})
	return &rest.Reply[v1.Erasure]{Body: erasureView(who.Scope, e)}, nil
}

func (h erasureResource) checkLimits(ctx context.Context, scope store.Scope) error {
	if scope.CustomerID == "" {
		return nil
	}
	latest, err := h.Store.ListErasures(ctx, scope, store.Page{Newest: true, Limit: rest.MaxErasuresADay})
	running := 0
	for _, e := range latest {
		if e.State == personal.Running {
			running++
		}
	}
	if running >= rest.MaxRunningErasures || len(latest) == rest.MaxErasuresADay && h.now().Sub(latest[len(latest)-1].At) < 24*time.Hour {
		return problem.New(http.StatusTooManyRequests, "you may run %d erasures and dry runs at once, and %d a day; try again later",
			rest.MaxRunningErasures, rest.MaxErasuresADay)
	}
	return err
}

func (h erasureResource) list(ctx context.Context, in *struct {
	rest.Recent
	rest.Paging
}) (*rest.Reply[v1.Page[v1.Erasure]], error) {
	page := in.Page()
	page.Newest = in.Newest
	scope := auth.CallerOf(ctx).Scope
	rows, err := h.Store.ListErasures(ctx, scope, page)
	view := func(e personal.Erasure) v1.Erasure { return erasureView(scope, e) }
	return rest.PageOf(page, rows, func(e personal.Erasure) string { return string(e.ID) }, view), err
}

func (h erasureResource) get(ctx context.Context, in *struct {
	Erasure string `path:"erasure" maxLength:"64" doc:"Id"`
}) (*rest.Reply[v1.Erasure], error) {
	scope := auth.CallerOf(ctx).Scope
	e, err := h.Store.Erasure(ctx, scope, personal.ErasureID(in.Erasure))
	out := &rest.Reply[v1.Erasure]{Body: erasureView(scope, e)}
	if err != nil || e.State == personal.Running || !scope.Covers(e.Subject.Customer, "") { // a reseller may have lost the customer
		return out, err
	}
	uses, err := h.Store.Uses(ctx, e.Subject, rest.MaxUses)
	for _, u := range uses {
		out.Body.InUse = append(out.Body.InUse, subjectUseView(u))
	}
	return out, err
}
