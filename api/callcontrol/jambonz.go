package callcontrol

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/conferences"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/program"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

// These are the operations of livecalls.go under jambonz's paths and names, so that its SDK works with a node's /api as base URL.

type rawObject = map[string]json.RawMessage

func (h *liveCalls) registerJambonz(s *rest.Server) {
	at := func(method, path, id, summary string, needs auth.Access) rest.Endpoint {
		return rest.Endpoint{Method: method, Path: "/Accounts/{account}" + path, ID: "jambonz-" + id, Tag: "jambonz", Summary: summary,
			Access: needs, Asks: true, Errors: commandErrors}
	}
	making := at(http.MethodPost, "/Calls", "make-call", "Place a call", auth.Manager)
	making.Status = http.StatusCreated
	rest.Register(s, making, h.makeJambonzCall)
	rest.Register(s, at(http.MethodGet, "/Calls", "list-calls", "List live calls", auth.Reader), h.listJambonzCalls)
	rest.Register(s, at(http.MethodGet, "/CallCount", "count-calls", "Count live calls", auth.Reader), h.countJambonzCalls)
	rest.Register(s, at(http.MethodGet, "/Calls/{call}", "get-call", "Show a live call", auth.Reader),
		lookup.WithFound(h.findAccount, h.getJambonzCall))
	rest.Register(s, at(http.MethodPut, "/Calls/{call}", "update-call", "Update a live call", auth.Manager), h.updateJambonzCall)
	rest.Register(s, at(http.MethodPost, "/Calls/{call}", "command-call", "Update a live call (same as PUT)", auth.Manager),
		h.updateJambonzCall)
	rest.Register(s, at(http.MethodDelete, "/Calls/{call}", "end-call", "End a call", auth.Manager),
		func(ctx context.Context, in *OfAccount) (*rest.Empty, error) {
			return h.executeAll(ctx, *in, []control.Command{{Verb: control.End}})
		})
	rest.Register(s, at(http.MethodGet, "/Conferences", "list-conferences", "List the names of active conferences", auth.Reader),
		h.listJambonzConferences)
	rest.Register(s, at(http.MethodPost, "/Conferences/{name}/listen", "listen", "Start an audio stream of a conference", auth.Manager),
		h.listenJambonz)
	rest.Register(s, at(http.MethodDelete, "/Conferences/{name}/listen", "stop-listening", "Stop all audio streams of a conference",
		auth.Manager), func(ctx context.Context, in *ByName) (*rest.Empty, error) {
		return h.attendByName(ctx, *in, control.Command{Verb: control.Attend})
	})
	rest.Register(s, at(http.MethodGet, "/Queues", "list-queues", "List queues", auth.Reader), h.listJambonzQueues)
	registerJambonzApplications(s)
}

// OfAccount names an account's live call in a path.
type OfAccount struct {
	lookup.InAccount
	InCall
}

// ByName names an account's conference in a path.
type ByName struct {
	lookup.InAccount
	Name string `path:"name" maxLength:"100"`
}

// callsOf returns the live calls of an account.
func (h *liveCalls) callsOf(ctx context.Context, account string) ([]callinfo.Call, error) {
	a, err := h.findAccount(ctx, account)
	if err != nil {
		return nil, err
	}
	calls, _ := h.switchboard.Board().Live(ctx, callinfo.Filter{Account: a.ID})
	return calls, nil
}

// jambonzCall is the request for a call.
type jambonzCall struct {
	Application string          `json:"application_sid"`
	Hook        verb.Hook       `json:"call_hook"`
	StatusHook  verb.Hook       `json:"call_status_hook"`
	ReferHook   verb.Hook       `json:"referHook"`
	From        string          `json:"from"`
	CallerName  string          `json:"callerName"`
	To          verb.Target     `json:"to"`
	Headers     verb.Headers    `json:"headers"`
	Tag         json.RawMessage `json:"tag"`
	Timeout     verb.Seconds    `json:"timeout"`
	TimeLimit   json.Number     `json:"timeLimit"`
	Language    string          `json:"speech_synthesis_language"`
	Voice       string          `json:"speech_synthesis_voice"`
}

// maxTimeLimit keeps a time limit within the range of time.Duration.
const maxTimeLimit = 365 * 24 * time.Hour

func (b jambonzCall) timeLimit() time.Duration {
	seconds, _ := b.TimeLimit.Float64() // 0 if there is none
	return verb.Seconds(min(max(seconds, 0), maxTimeLimit.Seconds())).Duration()
}

func (b jambonzCall) voice() (v verb.Voice) {
	v.Language = fmt.Sprintf("%.35s", b.Language)
	if b.Voice != "" {
		v.Name = fmt.Sprintf("%.100s", b.Voice)
	}
	return v
}

// maxIgnored properties of a request are named in its response, or in its call's trace.
const maxIgnored = 20

// unknownProperties names those of a body for which the request type has no field.
func unknownProperties[Request any](body rawObject) (names []string) {
	fields := reflect.VisibleFields(reflect.TypeFor[Request]())
	for _, name := range slices.Sorted(maps.Keys(body)) {
		known := slices.ContainsFunc(fields, func(f reflect.StructField) bool { return strings.EqualFold(f.Tag.Get("json"), name) })
		if !known && len(names) < maxIgnored {
			names = append(names, fmt.Sprintf("%.40s", name))
		}
	}
	return names
}

// ignored names the properties and headers that have no effect.
func (b jambonzCall) ignored(body rawObject) []string {
	names := unknownProperties[jambonzCall](body)
	for _, name := range verb.IgnoredIn(body["to"], b.To) {
		if len(names) < maxIgnored {
			names = append(names, fmt.Sprintf("to.%.40s", name))
		}
	}
	return append(names, b.Headers.Unsent()...)
}

func (h *liveCalls) makeJambonzCall(ctx context.Context, in *struct {
	lookup.InAccount
	Keyed
	Body rawObject
}) (*rest.Reply[map[string]string], error) {
	var b jambonzCall
	text, _ := json.Marshal(in.Body) // it has come as JSON
	unread := json.Unmarshal(text, &b)
	o, err := h.newCallRequest(ctx, in.Account, b.Application, b.Tag)
	if err != nil {
		return nil, err
	}
	if b.Application == "" && b.Hook.URL == "" {
		unread = cmp.Or(unread, fmt.Errorf("give application_sid or call_hook"))
	}
	if err := cmp.Or(unread, b.To.Check()); err != nil {
		return nil, problem.New(http.StatusUnprocessableEntity, "%s", err)
	}
	if err := cmp.Or(h.checkURL(b.Hook.URL), h.checkURL(b.StatusHook.URL)); err != nil {
		return nil, err
	}
	o.To, o.From, o.Hook, o.StatusHook, o.ReferHook, o.Jambonz = b.To, b.From, b.Hook, b.StatusHook, b.ReferHook, true
	o.Name, o.Headers, o.Voice = fmt.Sprintf("%.100s", verb.OneLine(b.CallerName)), b.Headers.Allowed, b.voice()
	o.TimeLimit, o.Ignored = b.timeLimit(), b.ignored(in.Body)
	o.Rings, o.Key = min(b.Timeout.Duration(), time.Minute), in.key(ctx, o.Account.ID, in.Body)
	made, err := h.switchboard.Board().Make(ctx, o)
	return &rest.Reply[map[string]string]{Body: map[string]string{"sid": string(made.Call)}}, asRefusal(err)
}

func (h *liveCalls) listJambonzCalls(ctx context.Context, in *struct {
	lookup.InAccount
	Direction string `query:"direction" maxLength:"16"`
	From      string `query:"from" maxLength:"255"`
	To        string `query:"to" maxLength:"255"`
	Status    string `query:"callStatus" maxLength:"16"`
}) (*rest.Reply[[]map[string]any], error) {
	calls, err := h.callsOf(ctx, in.Account)
	list := []map[string]any{}
	for _, c := range calls {
		facts := h.jambonzView(c)
		is := func(name, wanted string) bool { return wanted == "" || facts[name] == wanted }
		if is("direction", in.Direction) && is("from", in.From) && is("to", in.To) && is("call_status", in.Status) {
			list = append(list, facts)
		}
	}
	return &rest.Reply[[]map[string]any]{Body: list}, err
}

func (h *liveCalls) jambonzView(c callinfo.Call) map[string]any {
	facts := program.Facts(c)
	facts["duration"] = int(h.clock.Now().Sub(cmp.Or(c.AnsweredAt, h.clock.Now())).Seconds())
	return facts
}

func (h *liveCalls) countJambonzCalls(ctx context.Context, in *lookup.InAccount) (*rest.Reply[map[string]int], error) {
	calls, err := h.callsOf(ctx, in.Account)
	counts := map[string]int{"inbound": 0, "outbound": 0}
	for _, c := range calls {
		counts[c.Direction+"bound"]++
	}
	return &rest.Reply[map[string]int]{Body: counts}, err
}

func (h *liveCalls) getJambonzCall(ctx context.Context, a store.Account, in *OfAccount) (*rest.Reply[map[string]any], error) {
	c, err := h.switchboard.Board().Find(ctx, callinfo.Filter{Account: a.ID, Call: store.CallID(in.Call)})
	return &rest.Reply[map[string]any]{Body: h.jambonzView(c)}, err
}

func (h *liveCalls) updateJambonzCall(ctx context.Context, in *struct {
	OfAccount
	Body rawObject
}) (*rest.Empty, error) {
	commands, err := program.Commands(in.Body)
	if err != nil {
		return nil, err
	}
	return h.executeAll(ctx, in.OfAccount, commands)
}

func (h *liveCalls) executeAll(ctx context.Context, in OfAccount, commands []control.Command) (*rest.Empty, error) {
	a, err := h.findAccount(ctx, in.Account)
	for _, k := range commands {
		k.Account = a.ID
		if err == nil {
			_, err = h.execute(ctx, in.InCall, k)
		}
	}
	return &rest.Empty{}, err
}

func (h *liveCalls) listJambonzConferences(ctx context.Context, in *lookup.InAccount) (*rest.Reply[[]string], error) {
	calls, err := h.callsOf(ctx, in.Account)
	names := []string{}
	for _, c := range calls {
		if c.Conference != "" && !c.Pair && !slices.Contains(names, c.RoomName) {
			names = append(names, c.RoomName)
		}
	}
	return &rest.Reply[[]string]{Body: names}, err
}

func (h *liveCalls) listenJambonz(ctx context.Context, in *struct {
	ByName
	Body rawObject
}) (*rest.Empty, error) {
	properties := map[string]any{}
	for name, value := range in.Body {
		properties[name] = value
	}
	properties["verb"] = "listen"
	k, err := verbCommand(control.Attend, "listen", properties)
	if err != nil {
		return nil, err
	}
	return h.attendByName(ctx, in.ByName, k)
}

func (h *liveCalls) attendByName(ctx context.Context, in ByName, k control.Command) (*rest.Empty, error) {
	calls, err := h.callsOf(ctx, in.Account)
	if err != nil {
		return nil, err
	}
	found := slices.IndexFunc(calls, func(c callinfo.Call) bool { return c.RoomName == in.Name && !c.Pair })
	if found < 0 {
		return nil, problem.New(http.StatusNotFound, "the account has no call in a conference named %q", in.Name)
	}
	_, err = h.attend(ctx, conferences.InConference{Conference: string(calls[found].Conference)}, k)
	return &rest.Empty{}, err
}

func (h *liveCalls) listJambonzQueues(ctx context.Context, in *struct {
	lookup.InAccount
	Search string `query:"search" maxLength:"100" doc:"Substring of the name"`
}) (*rest.Reply[[]map[string]string], error) {
	queues, err := h.listQueues(ctx, &in.InAccount)
	if err != nil {
		return nil, err
	}
	list := []map[string]string{}
	for _, q := range queues.Body.Items {
		if strings.Contains(q.Name, in.Search) {
			list = append(list, map[string]string{"name": q.Name, "length": strconv.Itoa(q.Waiting)})
		}
	}
	return &rest.Reply[[]map[string]string]{Body: list}, nil
}

// JambonzPaths removes the slash that @jambonz/node-client puts at the end of a list's path.
func JambonzPaths(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, rest.Prefix+"/Accounts/") && strings.HasSuffix(r.URL.EscapedPath(), "/") {
			r = r.Clone(r.Context())
			r.URL.Path, r.URL.RawPath = strings.TrimSuffix(r.URL.Path, "/"), strings.TrimSuffix(r.URL.RawPath, "/")
		}
		next.ServeHTTP(w, r)
	})
}
