package callcontrol

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"strings"

	"github.com/conclave-voice/conclave/api/applications"
	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

// jambonzApplications has the operations of package applications under the paths and names that @jambonz/node-client uses.
type jambonzApplications struct {
	store interface {
		lookup.Store
		store.Applications
	}
	applications applications.ApplicationResource
}

// maxJambonzApplications bounds their list, which has no pages.
const maxJambonzApplications = 1000

func registerJambonzApplications(s *rest.Server) {
	h := jambonzApplications{store: s.Store, applications: applications.NewApplicationResource(s)}
	at := func(method, path, id, summary string, needs auth.Access) rest.Endpoint {
		return rest.Endpoint{Method: method, Path: "/Accounts/{account}/Applications" + path, ID: "jambonz-" + id, Tag: "jambonz",
			Summary: summary, Access: needs, Errors: []int{http.StatusNotFound, http.StatusConflict}}
	}
	adding := at(http.MethodPost, "", "add-application", "Add an application in the jambonz dialect", auth.Manager)
	adding.Status = http.StatusCreated
	rest.Register(s, adding, lookup.WithFound(h.scopeOf, h.add))
	rest.Register(s, at(http.MethodGet, "", "list-applications", "List an account's applications", auth.Reader),
		lookup.WithFound(h.scopeOf, h.list))
	rest.Register(s, at(http.MethodGet, "/{application}", "get-application", "Show an application", auth.Reader), h.get)
	rest.Register(s, at(http.MethodDelete, "/{application}", "remove-application", "Remove an application", auth.Manager), h.remove)
}

// ApplicationOfAccount names an account's application in a path.
type ApplicationOfAccount struct {
	lookup.InAccount
	applications.InApplication
}

func (h jambonzApplications) scopeOf(ctx context.Context, account string) (store.Scope, error) {
	a, err := lookup.Account(ctx, h.store, account)
	return store.Scope{CustomerID: a.CustomerID, AccountID: a.ID}, err
}

func (h jambonzApplications) find(ctx context.Context, in *ApplicationOfAccount) (store.Program, error) {
	scope, err := h.scopeOf(ctx, in.Account)
	if err != nil {
		return store.Program{}, err
	}
	return h.store.Application(ctx, scope, in.Application)
}

func jambonzApplicationView(ctx context.Context, p store.Program) map[string]any {
	a := applications.View(auth.CallerOf(ctx))(p)
	view := map[string]any{"application_sid": a.ID, "account_sid": a.AccountID, "name": a.Name}
	for name, address := range map[string]string{"call_hook": a.URL, "call_status_hook": a.StatusURL} {
		if address != "" {
			view[name] = verb.Hook{URL: address, Method: http.MethodPost}
		}
	}
	if len(a.Variables) > 0 {
		view["env_vars"] = a.Variables
	}
	return view
}

func (h jambonzApplications) list(ctx context.Context, scope store.Scope, _ *lookup.InAccount) (*rest.Reply[[]map[string]any], error) {
	rows, err := h.store.ListApplications(ctx, scope, store.Page{Limit: maxJambonzApplications})
	list := []map[string]any{}
	for _, p := range rows {
		list = append(list, jambonzApplicationView(ctx, p))
	}
	return &rest.Reply[[]map[string]any]{Body: list}, err
}

func (h jambonzApplications) get(ctx context.Context, in *ApplicationOfAccount) (*rest.Reply[map[string]any], error) {
	p, err := h.find(ctx, in)
	return &rest.Reply[map[string]any]{Body: jambonzApplicationView(ctx, p)}, err
}

func (h jambonzApplications) remove(ctx context.Context, in *ApplicationOfAccount) (*rest.Empty, error) {
	p, err := h.find(ctx, in)
	if err != nil {
		return nil, err
	}
	return &rest.Empty{}, h.store.DeleteApplication(ctx, auth.CallerOf(ctx).Scope, p.ID)
}

// jambonzApplication is the request for an application.
type jambonzApplication struct {
	Name       string            `json:"name"`
	Account    string            `json:"account_sid"`
	Hook       verb.Hook         `json:"call_hook"`
	StatusHook verb.Hook         `json:"call_status_hook"`
	Variables  map[string]string `json:"env_vars"`
}

func (b jambonzApplication) check(account store.AccountID) error {
	switch {
	case b.Account != "" && b.Account != string(account):
		return problem.New(http.StatusUnprocessableEntity, "account_sid: give the id of the account in the path, or none")
	case b.Hook.Method+b.StatusHook.Method != "":
		return problem.New(http.StatusUnprocessableEntity, "method: an application's hooks are called with POST")
	}
	return nil
}

func (h jambonzApplications) add(ctx context.Context, scope store.Scope, in *struct {
	lookup.InAccount
	Body rawObject
}) (*rest.Reply[map[string]any], error) {
	var b jambonzApplication
	text, _ := json.Marshal(in.Body) // it has come as JSON
	if err := json.Unmarshal(text, &b); err != nil {
		return nil, problem.New(http.StatusUnprocessableEntity, "%s", err)
	}
	if err := b.check(scope.AccountID); err != nil {
		return nil, err
	}
	if strings.HasPrefix(b.Hook.URL, "ws") && b.StatusHook.URL == b.Hook.URL { // the call's socket gets its status anyway
		b.StatusHook = verb.Hook{}
	}
	added, err := h.applications.AddApplication(ctx, &struct{ Body v1.NewApplication }{v1.NewApplication{
		Name: b.Name, Account: string(scope.AccountID), ApplicationEdit: v1.ApplicationEdit{
			URL: new(withCredentials(b.Hook)), StatusURL: new(withCredentials(b.StatusHook)), Variables: b.Variables,
			Dialect: new(string(store.DialectJambonz)),
		},
	}})
	if err != nil {
		return nil, err
	}
	response := map[string]any{"sid": added.Body.ID, "webhook_secret": added.Body.Secret}
	if ignored := unknownProperties[jambonzApplication](in.Body); len(ignored) > 0 {
		response["ignored"] = ignored
	}
	return &rest.Reply[map[string]any]{Body: response}, nil
}

// withCredentials returns a hook's URL with its username and password, which is how an application stores them.
func withCredentials(hook verb.Hook) string {
	address, err := url.Parse(hook.URL)
	if err != nil || hook.Auth == (verb.Auth{}) {
		return hook.URL // the application's validation refuses a malformed one
	}
	address.User = url.UserPassword(hook.Auth.Username, hook.Auth.Password)
	return address.String()
}
