package controlsocket

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/forwarded"
	"github.com/conclave-voice/conclave/api/internal/problem"
)

const (
	// eventsOperation serves the command subscribe.
	eventsOperation   = "read-events"
	idempotencyHeader = "Idempotency-Key"
)

// isCommand selects what a switchboard needs. Administration, sign-in and files stay with REST.
func isCommand(op *huma.Operation) bool {
	tags := []string{"Call control", "Queues", "Conferences", "Participants", "Office"}
	ids := []string{"get-session", "list-accounts", "list-sip-users", "get-sip-user", "start-recording", "stop-recording"}
	return slices.Contains(ids, op.OperationID) || slices.ContainsFunc(op.Tags, func(tag string) bool { return slices.Contains(tags, tag) })
}

// Operations are the REST operations that a socket offers, by the name of their command.
type Operations map[string]*huma.Operation

// OperationsOf finds them in the API's document.
func OperationsOf(document *huma.OpenAPI) Operations {
	all := Operations{}
	for _, item := range document.Paths {
		for _, op := range []*huma.Operation{item.Get, item.Post, item.Put, item.Patch, item.Delete} {
			switch {
			case op == nil:
			case op.OperationID == eventsOperation:
				all[commandSubscribe] = op
			case isCommand(op):
				all[op.OperationID] = op
			}
		}
	}
	return all
}

type commandKey struct{}

// IsCommand reports whether a request has arrived as a command on a socket, and so has no connection of its own.
func IsCommand(ctx context.Context) bool { return ctx.Value(commandKey{}) != nil }

// request builds the HTTP request of a command, as sent by the client of the handshake.
func (all Operations) request(ctx context.Context, handshake *http.Request, c Command) (*http.Request, *huma.ErrorModel) {
	op := all[c.Command]
	if op == nil {
		return nil, problem.New(http.StatusNotImplemented, "unknown command %q; asyncapi.json lists the commands", problem.Excerpt(c.Command))
	}
	target, err := targetOf(op, c.Params)
	switch {
	case err != nil:
		return nil, problem.New(http.StatusUnprocessableEntity, "%s: %s", c.Command, err)
	case c.Body != nil && op.RequestBody == nil:
		return nil, problem.New(http.StatusUnprocessableEntity, "%s takes no body; leave it out", c.Command)
	case c.IdempotencyKey != "" && !takesKey(op):
		return nil, problem.New(http.StatusUnprocessableEntity, "%s takes no idempotencyKey; leave it out", c.Command)
	}
	r, err := http.NewRequestWithContext(context.WithValue(ctx, commandKey{}, true), op.Method, target, bytes.NewReader(c.Body))
	if err != nil {
		return nil, problem.New(http.StatusUnprocessableEntity, "%s: invalid params: %s", c.Command, problem.Truncate(err.Error(), 200))
	}
	r.Host, r.RemoteAddr, r.TLS = handshake.Host, handshake.RemoteAddr, handshake.TLS
	for _, name := range []string{"Authorization", "Cookie", "Origin", "User-Agent"} {
		r.Header[name] = handshake.Header[name]
	}
	if name := forwarded.Header(handshake.Header); name != "" { // or the command would be local once its session has ended
		r.Header[name] = handshake.Header[name]
	}
	if c.IdempotencyKey != "" {
		r.Header.Set(idempotencyHeader, c.IdempotencyKey)
	}
	return r, nil
}

func takesKey(op *huma.Operation) bool {
	return slices.ContainsFunc(op.Parameters, func(p *huma.Param) bool { return p.Name == idempotencyHeader })
}

// targetOf puts params into an operation's path, and the rest into the query, where the operation rejects unknown ones.
func targetOf(op *huma.Operation, params map[string]any) (string, error) {
	query := url.Values{}
	for _, name := range slices.Sorted(maps.Keys(params)) {
		text, ok := textOf(params[name])
		if !ok {
			return "", fmt.Errorf("the parameter %q must be a string, a number, a boolean or a list of these", problem.Excerpt(name))
		}
		query.Set(name, text)
	}
	path := op.Path
	for _, p := range op.Parameters {
		if p.In != "path" {
			continue
		}
		if query.Get(p.Name) == "" {
			return "", fmt.Errorf("the parameter %q is missing; add it to params", p.Name)
		}
		path = strings.Replace(path, "{"+p.Name+"}", url.PathEscape(query.Get(p.Name)), 1)
		query.Del(p.Name)
	}
	return path + "?" + query.Encode(), nil
}

// textOf writes a JSON value as in a URL, where a list is comma-separated.
func textOf(value any) (text string, ok bool) {
	list, isList := value.([]any)
	if !isList {
		list = []any{value}
	}
	texts := make([]string, len(list))
	for i, item := range list {
		switch item.(type) {
		case string, json.Number, bool:
			texts[i] = fmt.Sprint(item)
		default:
			return "", false
		}
	}
	return strings.Join(texts, ","), true
}

// recorder is the http.ResponseWriter of a command.
type recorder struct {
	header http.Header
	status int
	body   bytes.Buffer
}

func (r *recorder) Header() http.Header         { return r.header }
func (r *recorder) WriteHeader(status int)      { r.status = status }
func (r *recorder) Write(b []byte) (int, error) { return r.body.Write(b) }
