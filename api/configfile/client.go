package configfile

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/go-chi/chi/v5"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
)

// body is a JSON object of the API.
type body map[string]any

// get returns the value at a path such as "recording.mode", or nil.
func (b body) get(path string) any {
	name, rest, nested := strings.Cut(path, ".")
	if inner, _ := b[name].(map[string]any); nested {
		return body(inner).get(rest)
	}
	return b[name]
}

func (b body) text(path string) string {
	text, _ := b.get(path).(string)
	return text
}

func (b body) set(path string, value any) {
	name, rest, nested := strings.Cut(path, ".")
	if !nested {
		b[name] = value
		return
	}
	if b[name] == nil {
		b[name] = map[string]any{}
	}
	body(b[name].(map[string]any)).set(rest, value)
}

// convert copies a value into one of another type, by their JSON.
func convert[T any](from any) (to T) {
	text, _ := json.Marshal(from) // they are values of the API
	_ = json.Unmarshal(text, &to)
	return to
}

// request is one for an operation of the API.
type request struct {
	operation string
	// customer is an id. It fills the parameter of that name, if the operation has one. object fills any other parameter of the path.
	customer, object string
	user             string // fills the parameter username, if that is not the object
	query            url.Values
	body             body
	file             string // in place of a body
}

// refusal is the error of a request that the API has refused.
type refusal struct {
	message string
	// path is the JSON name of the field at fault, if that is known.
	path string
}

func (r *refusal) Error() string { return r.message }

func refuse(f *field, format string, args ...any) error {
	return &refusal{path: cmp.Or(f.path, f.key), message: f.key + ": " + fmt.Sprintf(format, args...)}
}

// client calls an API within the process.
type client struct {
	handler    http.Handler
	schemas    huma.Registry
	operations map[string]*huma.Operation
}

func newClient(api huma.API) client {
	c := client{api.Adapter(), api.OpenAPI().Components.Schemas, map[string]*huma.Operation{}}
	for _, item := range api.OpenAPI().Paths {
		for _, op := range []*huma.Operation{item.Get, item.Post, item.Put, item.Patch, item.Delete} {
			if op != nil {
				c.operations[op.OperationID] = op
			}
		}
	}
	return c
}

// hasParameter reports whether an operation has a parameter "in" its path or its query.
func (c client) hasParameter(operation, in, name string) bool {
	return slices.ContainsFunc(c.operations[operation].Parameters, func(p *huma.Param) bool { return p.In == in && p.Name == name })
}

// takes reports whether the body of an operation can have a field.
func (c client) takes(operation, path string) bool {
	op := c.operations[operation]
	if op == nil || op.RequestBody == nil || op.RequestBody.Content["application/json"] == nil {
		return false
	}
	name, _, _ := strings.Cut(path, ".")
	return c.schemas.SchemaFromRef(op.RequestBody.Content["application/json"].Schema.Ref).Properties[name] != nil
}

func (c client) url(r request) string {
	path, query := c.operations[r.operation].Path, url.Values{}
	maps.Copy(query, r.query)
	if r.customer != "" && c.hasParameter(r.operation, "query", "customer") {
		query.Set("customer", r.customer)
	}
	path = strings.Replace(path, "{customer}", cmp.Or(r.customer, r.object), 1)
	path = strings.Replace(path, "{username}", url.PathEscape(cmp.Or(r.user, r.object)), 1)
	if before, rest, found := strings.Cut(path, "{"); found {
		_, after, _ := strings.Cut(rest, "}")
		path = before + url.PathEscape(r.object) + after
	}
	return path + "?" + query.Encode()
}

// exchange returns the body of a response. The error is a *refusal if the request is at fault.
func (c client) exchange(ctx context.Context, r request) ([]byte, error) {
	content := r.file
	if r.body != nil {
		text, _ := json.Marshal(r.body) // it has only JSON's values
		content = string(text)
	}
	ctx = context.WithValue(ctx, chi.RouteCtxKey, nil) // or the router would go on with the outer request's path
	sent, err := http.NewRequestWithContext(ctx, c.operations[r.operation].Method, c.url(r), strings.NewReader(content))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", r.operation, err)
	}
	got := response{header: http.Header{}, status: http.StatusOK}
	c.handler.ServeHTTP(&got, sent)
	if ctx.Err() != nil || got.status < http.StatusBadRequest {
		return got.Bytes(), ctx.Err()
	}
	var p huma.ErrorModel
	if json.Unmarshal(got.Bytes(), &p) != nil || got.status >= http.StatusInternalServerError {
		return nil, problem.New(got.status, "%s: %s", r.operation, p.Detail)
	}
	var refusals []error
	for _, e := range p.Errors {
		_, path, _ := strings.Cut(e.Location, ".")
		refusals = append(refusals, &refusal{path: path, message: strings.TrimPrefix(path+": "+e.Message, ": ")})
	}
	return nil, cmp.Or[error](errors.Join(refusals...), &refusal{message: p.Detail})
}

// send is exchange for a response in JSON, which may be empty.
func (c client) send(ctx context.Context, r request) (answer body, err error) {
	text, err := c.exchange(ctx, r)
	if err == nil && len(text) > 0 {
		err = json.Unmarshal(text, &answer)
	}
	return answer, err
}

// each visits the items on all pages of a list.
func (c client) each(ctx context.Context, r request, visit func(body)) error {
	if c.hasParameter(r.operation, "query", "limit") {
		r.query = url.Values{"limit": {strconv.Itoa(rest.MaxPage)}}
	}
	for {
		page, err := c.send(ctx, r)
		items, _ := page["items"].([]any)
		for _, item := range items {
			visit(item.(map[string]any))
		}
		if page.text("next") == "" {
			return err
		}
		r.query.Set("after", page.text("next"))
	}
}

// response is an http.ResponseWriter in memory.
type response struct {
	bytes.Buffer
	header http.Header
	status int
}

func (r *response) Header() http.Header    { return r.header }
func (r *response) WriteHeader(status int) { r.status = status }
