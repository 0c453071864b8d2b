package tenants

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

// spy collects everything that a customer can get: responses, exports, events, and the requests to its servers.
type spy struct {
	*firm
	// server takes webhooks and the hooks of applications. It responds with the query parameter verbs.
	server *httptest.Server
	paths  []string // of all GET operations

	mu    sync.Mutex
	found map[string]string // by source
}

func (f *firm) spy() *spy {
	s := &spy{firm: f, found: map[string]string{}}
	s.server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // a part is searched too
		s.note("a request to "+r.URL.Path, fmt.Sprint(r.URL, r.Header, string(body)))
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, r.URL.Query().Get("verbs"))
	}))
	f.Cleanup(s.server.Close)
	f.send(f.token, "POST /webhooks", `{"url":"%s/webhook","events":["call.ended","participant.joined","participant.left"]}`, s.server.URL)
	s.followEvents()
	var spec struct{ Paths map[string]map[string]any }
	_, text := f.ask("", "GET /openapi.json", "")
	f.must(json.Unmarshal([]byte(text), &spec))
	for path, methods := range spec.Paths {
		if path = strings.TrimPrefix(path, "/api/v1"); methods["get"] != nil && path != "/events" && path != "/socket" {
			s.paths = append(s.paths, path)
		}
	}
	return s
}

func (s *spy) followEvents() {
	api, err := client.New(s.node.API(), s.token)
	s.must(err)
	ctx, stop := context.WithCancel(s.ctx)
	var reader sync.WaitGroup
	s.Cleanup(func() { stop(); reader.Wait() })
	reader.Go(func() {
		for event, err := range api.Events(ctx, nil) {
			if err != nil {
				return
			}
			s.note("the events", string(event))
		}
	})
	s.await("the events flow", func() bool { return s.has("the events", "") })
}

func (s *spy) note(source, text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.found[source] += text + "\n"
}

func (s *spy) has(source, text string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.found[source] != "" && strings.Contains(s.found[source], text)
}

// crawl reads every operation of the API, for each object that a list names.
func (s *spy) crawl() {
	read := map[string]string{}
	get := func(path string) string {
		if _, done := read[path]; !done {
			_, read[path] = s.ask(s.token, "GET "+path, "")
			s.note("GET "+path, read[path])
		}
		return read[path]
	}
	var expand func(path string)
	expand = func(path string) {
		before, rest, found := strings.Cut(path, "/{")
		if !found {
			get(path)
			return
		}
		_, after, _ := strings.Cut(rest, "}")
		var page v1.Page[struct{ ID, Username string }]
		_ = json.Unmarshal([]byte(get(strings.ToLower(before))), &page) // some operations have no list
		for _, item := range page.Items {
			expand(before + "/" + url.PathEscape(cmp.Or(item.Username, item.ID)) + after)
		}
	}
	for _, path := range s.paths {
		expand(path)
	}
	get("/conferences?state=ended")
}

// finish waits for the end of the firm's calls, and fails if it has got one of the secrets.
func (s *spy) finish(secrets ...string) {
	s.Helper()
	s.records()
	s.await("the end of a call is reported", func() bool {
		return s.has("the events", "call.ended") && s.has("a request to /webhook", "call.ended")
	})
	s.await("a call has its record", func() bool { return len(list[v1.Call](s.world, s.token, "/calls")) > 0 })
	s.crawl()
	s.mu.Lock()
	defer s.mu.Unlock()
	for source, text := range s.found {
		for _, secret := range secrets {
			if i := strings.Index(strings.ToLower(text), strings.ToLower(secret)); i >= 0 {
				s.Errorf("%s has %s: %s", source, secret, text[max(0, i-200):min(len(text), i+100)])
			}
		}
	}
}
