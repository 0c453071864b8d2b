package admin

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
)

// Request is an API request.
type Request struct {
	method string
	path   string // below /api/v1, with the query
	fields Fields
	file   []byte
}

// Fields are those of a JSON object.
type Fields map[string]any

// Get reads a resource.
func Get(path string) Request { return Request{method: http.MethodGet, path: path} }

// Post adds a resource, or starts an action. f may be nil.
func Post(path string, f Fields) Request {
	return Request{method: http.MethodPost, path: path, fields: f}
}

// Put sets a resource.
func Put(path string, f Fields) Request {
	return Request{method: http.MethodPut, path: path, fields: f}
}

// Patch changes some fields of a resource.
func Patch(path string, f Fields) Request {
	return Request{method: http.MethodPatch, path: path, fields: f}
}

// Delete removes a resource.
func Delete(path string) Request { return Request{method: http.MethodDelete, path: path} }

// Upload posts a file.
func Upload(path string, file []byte) Request {
	return Request{method: http.MethodPost, path: path, file: file}
}

// String leaves the body out, which may have a password.
func (r Request) String() string { return r.method + " " + r.path }

// Path replaces each %s in a path or its query with an escaped name.
func Path(format string, names ...any) string {
	escaped := make([]any, len(names))
	for i, name := range names {
		escaped[i] = strings.ReplaceAll(url.QueryEscape(fmt.Sprint(name)), "+", "%20") // only a query reads + as a space
	}
	return fmt.Sprintf(format, escaped...)
}
