package rest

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
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/store"
)

// auditedRequest has the audit trail's data about a request.
type auditedRequest struct {
	operation string
	address   string
	query     url.Values
	object    store.Object
	owner     store.CustomerID // of the object; empty: none or unknown
	audited   bool             // by the store, which skips the entry if nothing has changed
	// was and is are the fields before and after a change that the store does not see, or nil.
	was, is map[string]string
}

type auditedRequestKey struct{}

// maxPathName bounds a name in a path, in characters.
const maxPathName = 255

// auditedRequestOf derives a request's object from its path.
func auditedRequestOf(ctx huma.Context) *auditedRequest {
	op, u := ctx.Operation(), ctx.URL()
	o := &auditedRequest{operation: op.OperationID, address: ctx.RemoteAddr(), query: u.Query()}
	if remote, err := netip.ParseAddrPort(o.address); err == nil {
		o.address = remote.Addr().Unmap().String()
	}
	if _, rest, found := strings.Cut(op.Path, "{"); found {
		name, _, _ := strings.Cut(rest, "}")
		o.object = objectNamed(cmp.Or(kindsOfParameters[name], name), problem.Truncate(ctx.Param(name), maxPathName))
	}
	return o
}

// kindsOfParameters maps path parameters to object kinds, where their names differ.
var kindsOfParameters = map[string]string{"username": "sip-user", "rule": "call-rule", "gateway": "push-gateway"}

// objectNamed returns a reference to an object by id or name.
func objectNamed(kind, idOrName string) store.Object {
	o := store.Object{Kind: kind, ID: idOrName, Name: idOrName}
	if uuid.Validate(idOrName) == nil {
		o.Name = ""
	}
	return o
}

// SetAuditObject sets a request's object, for a handler that knows more than the path.
func SetAuditObject(ctx context.Context, object store.Object, owner store.CustomerID) {
	if o, ok := ctx.Value(auditedRequestKey{}).(*auditedRequest); ok {
		o.object, o.owner = object, owner
	}
}

// ChangedOutsideStore gives the audit trail the views of an object before and after a change, in place of the request's body.
func ChangedOutsideStore(ctx context.Context, before, after any) {
	if o, ok := ctx.Value(auditedRequestKey{}).(*auditedRequest); ok {
		o.was, o.is = FieldsOf(before), FieldsOf(after)
	}
}

// SkipAudit leaves a request out of the audit trail, unless it is refused.
func SkipAudit(ctx context.Context) {
	if o, ok := ctx.Value(auditedRequestKey{}).(*auditedRequest); ok {
		o.audited = true
	}
}

// entry returns a request's audit entry, without the changes.
func (s *Server) entry(o *auditedRequest, who auth.Caller) store.TrailEntry {
	return store.TrailEntry{ID: store.NewTrailID(), At: s.Now(), CustomerID: cmp.Or(o.owner, who.Scope.Customer()),
		By: store.Author{Name: who.Name, TokenID: who.Token, CustomerID: who.Scope.Customer(), Address: o.address}, Node: s.Place,
		Operation: o.operation, Object: o.object}
}

// runAudited runs a handler and audits its changes: in the store's transaction, or else before the response.
func runAudited(ctx context.Context, s *Server, e Endpoint, in any, handle boundHandler) (any, error) {
	o, known := ctx.Value(auditedRequestKey{}).(*auditedRequest)
	if !known || e.Method == http.MethodGet && !e.Audited {
		return handle(ctx)
	}
	out, err := handle(store.WithAuditor(ctx, o.clerk(s.snapshot, func() store.TrailEntry { return s.entry(o, auth.CallerOf(ctx)) })))
	if err != nil || o.audited {
		return out, err
	}
	t := s.entry(o, auth.CallerOf(ctx))
	if o.is == nil {
		o.is = requestedFields(e, o, in)
	}
	t.Fields = differences(o.was, o.is)
	return out, backend.AfterSave(ctx, func(ctx context.Context) error {
		s.journalEntry(ctx, t)
		return nil
	})
}

// requestedFields returns the fields of a request, for the audit trail.
func requestedFields(e Endpoint, o *auditedRequest, in any) map[string]string {
	if e.Method == http.MethodGet {
		fields := map[string]string{}
		for name := range o.query {
			fields[name] = o.query.Get(name)
		}
		return fields
	}
	if body := reflect.ValueOf(in).Elem().FieldByName("Body"); body.IsValid() {
		return FieldsOf(body.Interface())
	}
	return nil
}

// journalEntry journals an audit entry that no transaction has written, so that conferences can be controlled without the database.
func (s *Server) journalEntry(ctx context.Context, t store.TrailEntry) {
	if err := s.Journal.PutTrailEntry(context.WithoutCancel(ctx), t); err != nil {
		s.Logger.Error("writing an audit trail entry failed", "operation", t.Operation, "who", t.By.Name, "source", t.By.Address, "object",
			t.Object.ID, "error", err)
	}
}

// refused audits a refused request.
func (s *Server) refused(ctx huma.Context, o *auditedRequest, who auth.Caller) {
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
		count = &s.anonymousRefusals
	}
	omitted, ok := count.may(t.By, t.At)
	if !ok {
		return
	}
	t.Refused, t.Omitted = status, omitted
	s.journalEntry(ctx.Context(), t)
}
