package api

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
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/api/webhook"
	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/internal/isolate"
	"github.com/conclave-voice/conclave/jambonz/script"
	"github.com/conclave-voice/conclave/store"
)

type applicationResource struct {
	store interface {
		lookups
		store.Applications
	}
	users   directory.Directory
	workers *isolate.Workers
	speech  bool
	reach   webhook.Reach
	place   store.Place
	now     func() time.Time
}

func newApplicationResource(s *server) applicationResource {
	return applicationResource{
		store: s.Store, workers: s.Workers, speech: s.Speech, reach: s.Webhooks, place: s.Place, now: s.now,
		users: directory.Directory{Catalogue: s.Store, Realm: s.Realm},
	}
}

func registerApplications(s *server) {
	h := newApplicationResource(s)
	const tag = "Applications"
	missing := []int{http.StatusNotFound, http.StatusConflict}
	register(s, endpoint{method: http.MethodGet, path: "/applications", id: "list-applications", tag: tag,
		summary: "List customer applications", access: auth.Reader}, withScope(h.listApplications))
	register(s, endpoint{method: http.MethodPost, path: "/applications", id: "add-application", tag: tag,
		summary: "Add a customer application",
		doc:     "Only this response contains its secret. An operator routes an access number to it.", access: auth.Manager,
		status: http.StatusCreated, errors: []int{http.StatusConflict}}, h.addApplication)
	register(s, endpoint{method: http.MethodGet, path: "/applications/{application}", id: "get-application", tag: tag,
		summary: "Show a customer application", access: auth.Reader, errors: missing}, h.getApplication)
	register(s, endpoint{method: http.MethodPatch, path: "/applications/{application}", id: "edit-application", tag: tag,
		summary: "Change a customer application",
		doc:     "Active calls are not affected.", access: auth.Manager, errors: missing}, h.editApplication)
	register(s, endpoint{method: http.MethodDelete, path: "/applications/{application}", id: "remove-application", tag: tag,
		summary: "Remove a customer application",
		doc:     "This fails while an access number is routed to it.", access: auth.Manager, errors: missing}, h.removeApplication)
}

// InApplication is an application in a path.
type InApplication struct {
	Application string `path:"application" maxLength:"255" doc:"Id or name"`
}

func wholeApplication(p store.Program) v1.Application {
	return v1.Application{ID: string(p.ID), CustomerID: string(p.CustomerID), AccountID: string(p.AccountID), Name: p.Name, URL: p.URL,
		FallbackURL: p.FallbackURL, Script: p.Script, StatusURL: p.StatusURL, Variables: p.Variables, Phones: p.Phones, Trusted: p.Trusted,
		ReferNumbers: p.ReferNumbers, Carriers: p.Carriers, Dialect: cmp.Or(string(p.Dialect), defaultDialect),
		HomeSite: p.HomeSite, CreatedAt: p.CreatedAt}
}

// applicationView leaves out what may have a secret in it, for who may not change it.
func applicationView(c auth.Caller) func(store.Program) v1.Application {
	return func(p store.Program) v1.Application {
		if !auth.Manager.Allows(c.Role) {
			p.URL, p.FallbackURL, p.StatusURL, p.Script, p.Variables = "", "", "", "", nil
		}
		return wholeApplication(p)
	}
}

func applicationLabels(a *v1.Application) []label {
	return []label{{a.CustomerID, &a.CustomerName}, {a.AccountID, &a.AccountName}}
}

func (h applicationResource) listApplications(ctx context.Context, scope store.Scope, in *struct {
	Tenant
	SearchPaging
}) (*reply[v1.Page[v1.Application]], error) {
	rows, err := h.store.ListApplications(ctx, scope, in.page())
	if err != nil {
		return nil, err
	}
	out := pageOf(in.page(), rows, func(p store.Program) string { return string(p.ID) }, applicationView(auth.CallerOf(ctx)))
	return out, named(ctx, h.store, out.Body.Items, applicationLabels)
}

func (h applicationResource) getApplication(ctx context.Context, in *InApplication) (*reply[v1.Application], error) {
	p, err := h.store.Application(ctx, auth.CallerOf(ctx).Scope, in.Application)
	if err != nil {
		return nil, err
	}
	return answerNamed(ctx, h.store, applicationView(auth.CallerOf(ctx))(p), applicationLabels)
}

func (h applicationResource) addApplication(ctx context.Context, in *struct{ Body v1.NewApplication }) (*reply[v1.Application], error) {
	account, err := accountIn(ctx, h.store, in.Body.Account)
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

func (h applicationResource) editApplication(ctx context.Context, in *struct {
	InApplication
	Body v1.ApplicationEdit
}) (*reply[v1.Application], error) {
	p, err := h.store.Application(ctx, auth.CallerOf(ctx).Scope, in.Application)
	if err != nil {
		return nil, err
	}
	return h.putApplication(ctx, p, in.Body)
}

func (h applicationResource) putApplication(ctx context.Context, p store.Program, edit v1.ApplicationEdit) (*reply[v1.Application], error) {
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
	set(&p.Script, edit.Script)
	set(&p.Phones, edit.Phones)
	set(&p.Trusted, edit.Trusted)
	set(&p.Carriers, edit.Carriers)
	set(&p.ReferNumbers, edit.ReferNumbers)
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
	view := wholeApplication(p)
	view.Warnings = warnings
	if edit.NewSecret {
		view.Secret = p.Secret
	}
	return &reply[v1.Application]{view}, nil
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
func (h applicationResource) checkApplication(p store.Program) error {
	if err := p.Validate(); err != nil {
		return err
	}
	if err := errors.Join(h.reach.CheckURL(p.URL), h.reach.CheckURL(p.FallbackURL), h.reach.CheckURL(p.StatusURL)); err != nil {
		return err
	}
	if strings.HasPrefix(p.StatusURL, "ws") {
		return problem.New(http.StatusUnprocessableEntity,
			"statusUrl: write https://HOST/PATH; a WebSocket application receives status events on its socket")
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
func (h applicationResource) checkScriptOf(ctx context.Context, p *store.Program, given map[string]string) (warnings []string, _ error) {
	if p.Script == "" {
		return nil, nil
	}
	result, err := parse(ctx, h.workers, tryScript, scriptTrial{Variables: p.Variables, Given: given, Alone: p.URL == ""}, []byte(p.Script))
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
func (h applicationResource) unknownMailboxes(ctx context.Context, of store.CustomerID, named []script.Mailbox) (list []script.Problem) {
	for _, box := range named {
		if _, found := h.users.Colleague(ctx, of, box.Name); !found {
			list = append(list, script.Problem{Line: box.Line, Message: fmt.Sprintf(
				"voicemail: there is no mailbox %.64q; write the name or extension of a SIP user of the customer", box.Name)})
		}
	}
	return list
}

func (h applicationResource) removeApplication(ctx context.Context, in *InApplication) (*empty, error) {
	p, err := h.store.Application(ctx, auth.CallerOf(ctx).Scope, in.Application)
	if err != nil {
		return nil, err
	}
	return &empty{}, h.store.DeleteApplication(ctx, auth.CallerOf(ctx).Scope, p.ID)
}

// setApplication has the calls to a number go to an application.
func setApplication(ctx context.Context, d *draft, n *store.AccessNumber, application string) error {
	p, err := d.Application(ctx, store.Scope{CustomerID: n.CustomerID}, application)
	if err != nil {
		return problem.Reference(err, "application "+problem.Excerpt(application))
	}
	if n.RoomID != "" || n.EarlyMedia || n.Application != store.ApplicationConference && n.Application != store.ApplicationProgram {
		return problem.New(http.StatusUnprocessableEntity,
			"applicationId: cannot be combined with a room, early media, forwarding or callback")
	}
	n.Application, n.ApplicationID, n.CustomerID = store.ApplicationProgram, p.ID, p.CustomerID
	return nil
}
