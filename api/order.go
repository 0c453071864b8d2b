package api

import (
	"cmp"
	"context"
	"net/http"
	"net/netip"
	"net/url"
	"reflect"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/store"
)

// order is a request as the audit trail tells of it.
type order struct {
	operation string
	address   string
	query     url.Values
	object    store.Object
	owner     store.CustomerID // of the object; empty: nobody, or not known
	entered   bool             // by the store, unless it found that nothing has changed
	// was and is are the fields before and after a change that the store does not see, or nil.
	was, is map[string]string
}

type orderKey struct{}

// maxNamed is how many letters a name in a path may have.
const maxNamed = 255

// orderOf reads what a request is about from its path.
func orderOf(ctx huma.Context) *order {
	op, u := ctx.Operation(), ctx.URL()
	o := &order{operation: op.OperationID, address: ctx.RemoteAddr(), query: u.Query()}
	if remote, err := netip.ParseAddrPort(o.address); err == nil {
		o.address = remote.Addr().Unmap().String()
	}
	if _, rest, found := strings.Cut(op.Path, "{"); found {
		name, _, _ := strings.Cut(rest, "}")
		o.object = objectNamed(cmp.Or(kindsOfParameters()[name], name), problem.Truncate(ctx.Param(name), maxNamed))
	}
	return o
}

// kindsOfParameters are the kinds of objects that parameters of paths do not have the name of.
func kindsOfParameters() map[string]string {
	return map[string]string{"username": "sip-user", "rule": "call-rule"}
}

// objectNamed is one that is known by an id or a name.
func objectNamed(kind, idOrName string) store.Object {
	o := store.Object{Kind: kind, ID: idOrName, Name: idOrName}
	if uuid.Validate(idOrName) == nil {
		o.Name = ""
	}
	return o
}

// about tells what a request is about, where its handler knows more than the path says.
func about(ctx context.Context, object store.Object, owner store.CustomerID) {
	if o, ok := ctx.Value(orderKey{}).(*order); ok {
		o.object, o.owner = object, owner
	}
}

// changedOutsideStore gives the audit trail the views of an object before and after a change, in place of the request's body.
func changedOutsideStore(ctx context.Context, before, after any) {
	if o, ok := ctx.Value(orderKey{}).(*order); ok {
		o.was, o.is = fieldsOf(before), fieldsOf(after)
	}
}

// unentered leaves a request out of the audit trail, unless it is refused.
func unentered(ctx context.Context) {
	if o, ok := ctx.Value(orderKey{}).(*order); ok {
		o.entered = true
	}
}

// entry is that of the audit trail, without what has changed.
func (s *server) entry(o *order, who auth.Caller) store.TrailEntry {
	return store.TrailEntry{ID: store.NewTrailID(), At: s.now(), CustomerID: cmp.Or(o.owner, who.Scope.Customer()),
		By: store.Author{Name: who.Name, TokenID: who.Token, CustomerID: who.Scope.Customer(), Address: o.address}, Node: s.Place,
		Operation: o.operation, Object: o.object}
}

// carryOut has what a handler changes entered in the audit trail: by the store, in the transaction that
// changes it, or else before the answer.
func carryOut(ctx context.Context, s *server, e endpoint, in any, handle boundHandler) (any, error) {
	o, known := ctx.Value(orderKey{}).(*order)
	if !known || e.method == http.MethodGet && !e.entered {
		return handle(ctx)
	}
	out, err := handle(store.WithClerk(ctx, o.clerk(func() store.TrailEntry { return s.entry(o, auth.CallerOf(ctx)) })))
	if err != nil || o.entered {
		return out, err
	}
	t := s.entry(o, auth.CallerOf(ctx))
	if o.is == nil {
		o.is = asked(e, o, in)
	}
	t.Fields = differences(o.was, o.is)
	s.keep(ctx, t)
	return out, nil
}

// asked is what a request asks for.
func asked(e endpoint, o *order, in any) map[string]string {
	if e.method == http.MethodGet {
		fields := map[string]string{}
		for name := range o.query {
			fields[name] = o.query.Get(name)
		}
		return fields
	}
	if body := reflect.ValueOf(in).Elem().FieldByName("Body"); body.IsValid() {
		return fieldsOf(body.Interface())
	}
	return nil
}

// keep has the journal enter what no transaction has, so that conferences are commanded without the
// database too.
func (s *server) keep(ctx context.Context, t store.TrailEntry) {
	if err := s.Journal.PutTrailEntry(context.WithoutCancel(ctx), t); err != nil {
		s.logger.Error("writing an audit trail entry failed", "operation", t.Operation, "who", t.By.Name, "source", t.By.Address, "object",
			t.Object.ID, "error", err)
	}
}

// refused enters what was not done.
func (s *server) refused(ctx huma.Context, o *order, who auth.Caller) {
	status := ctx.Status()
	if status < http.StatusBadRequest || ctx.Operation().Method == http.MethodGet && status != http.StatusUnauthorized {
		return
	}
	// The portal asks this before it shows the sign-in page. Without credentials, no authentication has failed.
	if o.operation == "get-session" && ctx.Header("Authorization") == "" && !strings.Contains(ctx.Header("Cookie"), auth.SessionCookie) {
		return
	}
	t := s.entry(o, who)
	count := &s.refusals
	if who.Name == "" {
		count = &s.strangers
	}
	omitted, ok := count.may(t.By, t.At)
	if !ok {
		return
	}
	t.Refused, t.Omitted = status, omitted
	s.keep(ctx.Context(), t)
}
