package api

import (
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"
	"github.com/go-chi/chi/v5"

	"github.com/conclave-voice/conclave/api/accounts"
	"github.com/conclave-voice/conclave/api/applications"
	"github.com/conclave-voice/conclave/api/audit"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/brand"
	"github.com/conclave-voice/conclave/api/callcontrol"
	"github.com/conclave-voice/conclave/api/calllog"
	"github.com/conclave-voice/conclave/api/captures"
	"github.com/conclave-voice/conclave/api/carriers"
	"github.com/conclave-voice/conclave/api/conferences"
	"github.com/conclave-voice/conclave/api/configfile"
	"github.com/conclave-voice/conclave/api/controlsocket"
	"github.com/conclave-voice/conclave/api/employees"
	"github.com/conclave-voice/conclave/api/imports"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/nodes"
	"github.com/conclave-voice/conclave/api/numbers"
	"github.com/conclave-voice/conclave/api/office"
	"github.com/conclave-voice/conclave/api/openapi"
	"github.com/conclave-voice/conclave/api/people"
	"github.com/conclave-voice/conclave/api/personaldata"
	"github.com/conclave-voice/conclave/api/phonebook"
	"github.com/conclave-voice/conclave/api/pricing"
	"github.com/conclave-voice/conclave/api/prompts"
	"github.com/conclave-voice/conclave/api/recordings"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/rooms"
	"github.com/conclave-voice/conclave/api/sipusers"
	"github.com/conclave-voice/conclave/api/traces"
	"github.com/conclave-voice/conclave/api/usage"
	"github.com/conclave-voice/conclave/version"
)

// New returns the handler of all paths under /api/.
func New(c backend.Config) http.Handler {
	router := chi.NewRouter()
	router.Use(rest.LimitRequest, callcontrol.JambonzPaths, controlsocket.TokenFromProtocol)
	router.NotFound(func(w http.ResponseWriter, r *http.Request) {
		problem.Write(w, problem.New(http.StatusNotFound, "unknown path %s; see %s/openapi.json", problem.Excerpt(r.URL.Path), rest.Prefix))
	})
	router.MethodNotAllowed(func(w http.ResponseWriter, r *http.Request) {
		problem.Write(w, problem.New(http.StatusMethodNotAllowed, "%s does not support the method %s; see %s/openapi.json",
			problem.Excerpt(r.URL.Path), problem.Excerpt(r.Method), rest.Prefix))
	})
	s := rest.NewServer(c, humachi.New(router, document()), audit.Snapshot)
	openapi.Serve(router, rest.Prefix+"/openapi", s.Huma.OpenAPI())
	router.Get(rest.Prefix+"/asyncapi.json", callcontrol.ServeAsyncAPI(s.Huma.OpenAPI()))
	router.Handle(brand.Prefix+"*", brand.Handler(c.Copy, c.Logger))
	router.Method(http.MethodGet, recordings.ViewerPattern, recordings.NewViewers(s))
	if stages, is := c.Store.(configfile.Stager); is {
		configfile.Register(s, stages, func(staged backend.Config) huma.API { return configuring(s, staged) })
	}
	for _, register := range []func(*rest.Server){
		accounts.Register, applications.Register, audit.Register, callcontrol.Register, calllog.Register, captures.Register, carriers.Register,
		conferences.Register, employees.Register, imports.Register, nodes.Register, numbers.Register, office.Register,
		people.Register, personaldata.Register, pricing.Register, prompts.Register, recordings.Register,
		rooms.Register, sipusers.Register, traces.Register, usage.Register,
		phonebook.Register,
	} {
		register(s)
	}
	problem.Describe(s.Huma.OpenAPI().Components.Schemas)
	return router
}

// configuring returns an API with the operations that configuration files use.
func configuring(outer *rest.Server, c backend.Config) huma.API {
	s := outer.Nested(c, humachi.New(chi.NewRouter(), document()))
	for _, register := range []func(*rest.Server){
		accounts.Register, applications.Register, carriers.Register, numbers.Register, office.Register, people.Register,
		personaldata.Register, pricing.Register, prompts.Register, rooms.Register, sipusers.Register, phonebook.Register,
	} {
		register(s)
	}
	return s.Huma
}

// document is the head of the OpenAPI document.
func document() huma.Config {
	c := huma.DefaultConfig("Conclave", version.Number())
	c.OpenAPIPath = "" // package openapi serves it
	c.Servers = []*huma.Server{{URL: "/", Description: "Any node"}}
	c.DocsPath, c.SchemasPath = "", "" // a page of documentation would load scripts from elsewhere
	c.CreateHooks = nil                // no $schema in answers
	c.Transformers = append(c.Transformers, rest.TruncateProblem)
	c.Info.Description = "Rooms, conferences, call control, accounts and usage records (xDRs) of a Conclave cluster. " +
		"A stay is a billed session. " +
		"Ids are UUIDs, times RFC 3339 in UTC, money decimal strings. Errors are problem details (RFC 9457)."
	c.Info.License = &huma.License{Name: "Apache-2.0", URL: "https://www.apache.org/licenses/LICENSE-2.0"}
	c.Components.SecuritySchemes = map[string]*huma.SecurityScheme{
		"bearer": {Type: "http", Scheme: "bearer", Description: "An API token. Create one with: conclave tokens add"},
	}
	return c
}
