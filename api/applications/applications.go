package applications

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/references"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/api/webhook"
	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/jambonz/script"
	"github.com/conclave-voice/conclave/store"
)

type ApplicationResource struct {
	store interface {
		lookup.Store
		store.Applications
	}
	users   directory.Directory
	workers *isolate.Workers
	speech  bool
	reach   webhook.Reach
	place   store.Place
	now     func() time.Time
}

func NewApplicationResource(s *rest.Server) ApplicationResource {
	return ApplicationResource{
		store: s.Store, workers: s.Workers, speech: s.Speech, reach: s.Webhooks, place: s.Place, now: s.Now,
		users: directory.Directory{Catalogue: s.Store, Realm: s.Realm},
	}
}

func registerApplications(s *rest.Server) {
	h := NewApplicationResource(s)
	const tag = "Applications"
	missing := []int{http.StatusNotFound, http.StatusConflict}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/applications", ID: "list-applications", Tag: tag,
		Summary: "List customer applications", Access: auth.Reader}, rest.WithScope(h.listApplications))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/applications", ID: "add-application", Tag: tag,
		Summary: "Add a customer application",
		Doc:     "Only this response contains its secret. An operator routes an access number to it.", Access: auth.Manager,
		Status: http.StatusCreated, Errors: []int{http.StatusConflict}}, references.Warn(s, h.AddApplication))
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/applications/{application}", ID: "get-application", Tag: tag,
		Summary: "Show a customer application", Access: auth.Reader, Errors: missing}, h.getApplication)
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/applications/{application}", ID: "edit-application", Tag: tag,
		Summary: "Change a customer application",
		Doc:     "Active calls are not affected.", Access: auth.Manager, Errors: missing}, references.Warn(s, h.editApplication))
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/applications/{application}", ID: "remove-application", Tag: tag,
		Summary: "Remove a customer application",
		Doc:     "This fails while an access number is routed to it.", Access: auth.Manager, Errors: missing}, h.removeApplication)
}

// InApplication is an application in a path.
type InApplication struct {
	Application string `path:"application" maxLength:"255" doc:"Id or name"`
}

// FullView includes the fields that may contain secrets, which [View] hides from some callers.
func FullView(p store.Program) v1.Application {
	return v1.Application{ID: string(p.ID), CustomerID: string(p.CustomerID), AccountID: string(p.AccountID), Name: p.Name, URL: p.URL,
		FallbackURL: p.FallbackURL, Script: p.Script, StatusURL: p.StatusURL, Variables: p.Variables, Phones: p.Phones, Trusted: p.Trusted,
		ReferNumbers: p.ReferNumbers, Carriers: p.Carriers, Dialect: cmp.Or(string(p.Dialect), defaultDialect),
		HomeSite: p.HomeSite, CreatedAt: p.CreatedAt}
}

// View leaves out what may have a secret in it, for who may not change it.
func View(c auth.Caller) func(store.Program) v1.Application {
	return func(p store.Program) v1.Application {
		if !auth.Manager.Allows(c.Role) {
			p.URL, p.FallbackURL, p.StatusURL, p.Script, p.Variables = "", "", "", "", nil
		}
		return FullView(p)
	}
}

func applicationLabels(a *v1.Application) []lookup.Label {
	return []lookup.Label{{ID: a.CustomerID, Name: &a.CustomerName}, {ID: a.AccountID, Name: &a.AccountName}}
}

func (h ApplicationResource) listApplications(ctx context.Context, scope store.Scope, in *struct {
	rest.Tenant
	rest.SearchPaging
}) (*rest.Reply[v1.Page[v1.Application]], error) {
	rows, err := h.store.ListApplications(ctx, scope, in.Page())
	if err != nil {
		return nil, err
	}
	out := rest.PageOf(in.Page(), rows, func(p store.Program) string { return string(p.ID) }, View(auth.CallerOf(ctx)))
	return out, lookup.FillLabels(ctx, h.store, out.Body.Items, applicationLabels)
}

func (h ApplicationResource) getApplication(ctx context.Context, in *InApplication) (*rest.Reply[v1.Application], error) {
	p, err := h.store.Application(ctx, auth.CallerOf(ctx).Scope, in.Application)
	if err != nil {
		return nil, err
	}
	return lookup.Labelled(ctx, h.store, View(auth.CallerOf(ctx))(p), applicationLabels)
}

func (h ApplicationResource) AddApplication(ctx context.Context,
	in *struct{ Body v1.NewApplication }) (*rest.Reply[v1.Application], error) {
	account, err := lookup.AccountIn(ctx, h.store, in.Body.Account)
	if err != nil {
		return nil, err
	}
	name, err := store.CleanName(in.Body.Name)
	if err != nil {
		return nil, err
	}
	in.Body.NewSecret = true
	return h.putApplication(ctx, store.Program{ID: store.NewApplicationID(), CustomerID: account.CustomerID, AccountID: account.ID,
		Name: name, HomeSite: h.place.Site, CreatedAt: h.now()},
		in.Body.ApplicationEdit)
}

func (h ApplicationResource) editApplication(ctx context.Context, in *struct {
	InApplication
	Body v1.ApplicationEdit
}) (*rest.Reply[v1.Application], error) {
	p, err := h.store.Application(ctx, auth.CallerOf(ctx).Scope, in.Application)
	if err != nil {
		return nil, err
	}
	return h.putApplication(ctx, p, in.Body)
}

func (h ApplicationResource) putApplication(ctx context.Context, p store.Program,
	edit v1.ApplicationEdit) (*rest.Reply[v1.Application], error) {
	if edit.Trusted != nil && auth.CallerOf(ctx).Role != store.TokenOperator {
		return nil, problem.New(http.StatusForbidden, "trusted: only an operator can set the SIP hosts that an application may call")
	}
	if edit.ReferNumbers != nil && auth.CallerOf(ctx).Role != store.TokenOperator {
		return nil, problem.New(http.StatusForbidden,
			"referNumbers: only an operator can allow an application to REFER calls to telephone numbers")
	}
	if edit.Carriers != nil && auth.CallerOf(ctx).Role != store.TokenOperator {
		return nil, problem.New(http.StatusForbidden, "carriers: only an operator can set the carriers that an application may choose")
	}
	for field, value := range map[*string]*string{&p.URL: edit.URL, &p.FallbackURL: edit.FallbackURL, &p.StatusURL: edit.StatusURL,
		&p.HomeSite: edit.HomeSite} {
		if value != nil {
			*field = strings.TrimSpace(*value)
		}
	}
	fields.Apply(&p.Script, edit.Script)
	fields.Apply(&p.Phones, edit.Phones)
	fields.Apply(&p.Trusted, edit.Trusted)
	fields.Apply(&p.Carriers, edit.Carriers)
	fields.Apply(&p.ReferNumbers, edit.ReferNumbers)
	setDialect(&p, edit.Dialect)
	if p.Variables == nil || edit.ReplaceVariables {
		p.Variables = map[string]string{}
	}
	maps.Copy(p.Variables, edit.Variables)
	if edit.NewSecret {
		p.Secret = webhook.NewSecret()
	}
	if err := h.checkApplication(p); err != nil {
		return nil, err
	}
	warnings, err := h.checkScriptOf(ctx, &p, edit.Variables)
	if err != nil {
		return nil, err
	}
	if err := h.store.PutApplication(ctx, p); err != nil {
		return nil, err
	}
	view := FullView(p)
	view.Warnings = warnings
	if edit.NewSecret {
		view.Secret = p.Secret
	}
	return &rest.Reply[v1.Application]{Body: view}, nil
}

// defaultDialect is the API's name for store.DialectConclave.
const defaultDialect = "conclave"

func setDialect(p *store.Program, name *string) {
	switch {
	case name == nil:
	case *name == defaultDialect:
		p.Dialect = store.DialectConclave
	default:
		p.Dialect = store.Dialect(*name)
	}
}

// checkApplication validates all but the script.
func (h ApplicationResource) checkApplication(p store.Program) error {
	if err := p.Validate(); err != nil {
		return err
	}
	if err := errors.Join(h.reach.CheckURL(p.URL), h.reach.CheckURL(p.FallbackURL), h.reach.CheckURL(p.StatusURL)); err != nil {
		return err
	}
	if strings.HasPrefix(p.StatusURL, "ws") {
		return refusal.Mark(problem.New(http.StatusUnprocessableEntity,
			"statusUrl: write https://HOST/PATH; a WebSocket application receives status events on its socket"), "statusUrl", "url")
	}
	for _, trusted := range p.Trusted {
		if !routing.IsHost(trusted) {
			return problem.New(http.StatusUnprocessableEntity,
				"trusted: %q is not a network, address or host name; write 192.0.2.0/24, pbx.example.com or *.example.com",
				problem.Excerpt(trusted))
		}
	}
	return nil
}

// checkScriptOf validates an application's script, and removes the variables of an earlier one that this request has not given.
func (h ApplicationResource) checkScriptOf(ctx context.Context, p *store.Program, given map[string]string) (warnings []string, _ error) {
	if p.Script == "" {
		return nil, nil
	}
	result, err := rest.ParseFile(ctx, h.workers, tryScript, scriptTrial{Variables: p.Variables, Given: given, Alone: p.URL == ""},
		[]byte(p.Script))
	if err != nil {
		return nil, err
	}
	if len(result.Problems) > 0 {
		return nil, problem.New(http.StatusUnprocessableEntity, "%s", result.Problems[0])
	}
	for _, name := range result.Unused {
		delete(p.Variables, name)
	}
	for _, warning := range append(result.warnings(h.speech), h.unknownMailboxes(ctx, p.CustomerID, result.Mailboxes)...) {
		warnings = append(warnings, warning.Error())
	}
	return warnings, nil
}

// unknownMailboxes returns warnings and not errors, because the user may be added later. Another customer's user is like none.
func (h ApplicationResource) unknownMailboxes(ctx context.Context, of store.CustomerID, named []script.Mailbox) (list []script.Problem) {
	for _, box := range named {
		if _, found := h.users.Colleague(ctx, of, box.Name); !found {
			list = append(list, script.Problem{Line: box.Line, Message: fmt.Sprintf(
				"voicemail: there is no mailbox %.64q; write the name or extension of a SIP user of the customer", box.Name)})
		}
	}
	return list
}

func (h ApplicationResource) removeApplication(ctx context.Context, in *InApplication) (*rest.Empty, error) {
	p, err := h.store.Application(ctx, auth.CallerOf(ctx).Scope, in.Application)
	if err != nil {
		return nil, err
	}
	return &rest.Empty{}, h.store.DeleteApplication(ctx, auth.CallerOf(ctx).Scope, p.ID)
}

// SetApplication has the calls to a number go to an application.
func SetApplication(ctx context.Context, d *drafts.Draft, n *store.AccessNumber, application string) error {
	p, err := d.Application(ctx, store.Scope{CustomerID: n.CustomerID}, application)
	if errors.Is(err, store.ErrNotFound) {
		return lookup.Missing(ctx, d, http.StatusUnprocessableEntity, store.NamedApplication, application)
	} else if err != nil {
		return err
	}
	if n.RoomID != "" || n.EarlyMedia || n.Application != store.ApplicationConference && n.Application != store.ApplicationProgram {
		return problem.New(http.StatusUnprocessableEntity,
			"applicationId: cannot be combined with a room, early media, forwarding or callback")
	}
	n.Application, n.ApplicationID, n.CustomerID = store.ApplicationProgram, p.ID, p.CustomerID
	return nil
}
