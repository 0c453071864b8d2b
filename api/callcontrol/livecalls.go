package callcontrol

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/api/webhook"
	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/jambonz/verb"
	"github.com/conclave-voice/conclave/store"
)

// liveCalls has the handlers that place, list and control live calls. They use only the replica and RPC to the nodes, so they
// work without the database. Further handlers are in callouts.go, queues.go, streams.go and jambonz.go.
type liveCalls struct {
	switchboard backend.Switchboard
	inviter     backend.Inviter
	replica     backend.Copy
	realm       string
	reach       webhook.Reach // the addresses that customers' URLs may have
	country     telephone.Country
	clock       clockwork.Clock
	recognition func() error
	auth        *auth.Service
}

func newLiveCalls(s *rest.Server) *liveCalls {
	return &liveCalls{switchboard: s.Switchboard, inviter: s.Inviter, replica: s.Copy, reach: s.Webhooks, country: s.Country, clock: s.Clock,
		recognition: s.CheckRecognition, auth: s.Auth, realm: s.Realm}
}

func registerLiveCalls(s *rest.Server) {
	h := newLiveCalls(s)
	h.registerDialOut(s)
	h.registerCommands(s)
	h.registerLines(s)
	h.registerQueues(s)
	h.registerStreams(s)
	h.registerJambonz(s)
}

// ControlTag groups the operations on live calls in the OpenAPI document.
const ControlTag = "Call control"

var commandErrors = []int{http.StatusNotFound, http.StatusConflict}

func (h *liveCalls) registerCommands(s *rest.Server) {
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/live-calls", ID: "list-live-calls", Tag: ControlTag,
		Summary: "List live calls",
		Access:  auth.Reader, Asks: true}, rest.WithScope(h.listLiveCalls))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/accounts/{account}/calls", ID: "make-call", Tag: ControlTag,
		Summary: "Place a call",
		Doc:     "The account pays, within its limits. The response is sent when ringing starts.", Access: auth.Manager,
		Status: http.StatusAccepted, Asks: true, Errors: append(commandErrors, http.StatusPaymentRequired)}, h.makeCall)

	h.registerPlain(s, control.Answer, "answer", "Answer a call that its application has left ringing, or a phone that supports that")
	h.registerPlain(s, control.End, "end", "Hang up or cancel a call")
	h.registerPlain(s, control.Leave, "leave", "Remove a call from its conference, which continues")
	h.registerAdHoc(s)
	h.registerToggle(s, control.Hold, "hold", "Put a call on hold with music, or resume it")
	h.registerToggle(s, control.Mute, "mute", "Mute or unmute a call; a self-muted caller is asked to unmute")
	h.registerToggle(s, control.Record, "record", "Record a call's conversation, now or as soon as it is connected")
	h.registerToggle(s, control.RecordPhone, "record-phone", "Start or stop a recording as the Record button of the call's phone does")
	registerCommand(s, h, "redirect", "Redirect a call to new verbs", func(b v1.Script) (control.Command, error) {
		k := control.Command{Verb: control.Redirect}
		return k, h.readScript(b, &k.Hook, &k.Verbs)
	})
	registerCommand(s, h, "transfer", "Transfer a call; its current peer is hung up", func(to v1.Target) (control.Command, error) {
		return dialCommand(control.Redirect, to)
	})
	registerCommand(s, h, "whisper", "Speak text to one call only", func(w v1.Words) (control.Command, error) {
		return verbCommand(control.Whisper, "say", map[string]any{"text": w.Text, "synthesizer": verb.Voice{Language: w.Language}})
	})
	registerCommand(s, h, "play", "Play a file to one call only", func(f v1.Sound) (control.Command, error) {
		k, err := verbCommand(control.Whisper, "play", map[string]any{"url": f.URL})
		return k, errors.Join(err, h.checkURL(f.URL))
	})
	registerCommand(s, h, "keys", "Send DTMF digits to a call", func(k v1.Keys) (control.Command, error) {
		return control.Command{Verb: control.Keys, Text: k.Keys}, nil
	})
	registerCommand(s, h, "streams", "Start a two-way audio stream between a call and an application",
		func(want v1.Stream) (control.Command, error) {
			return h.streamCommand(control.Stream, want)
		})
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/calls/{call}/streams", ID: "stop-call-streams", Tag: ControlTag,
		Summary: "Stop a call's audio streams", Access: auth.Manager, Asks: true, Errors: commandErrors},
		func(ctx context.Context, in *InCall) (*rest.Empty, error) {
			_, err := h.execute(ctx, *in, control.Command{Verb: control.Stream})
			return &rest.Empty{}, err
		})
	rest.Register(s, commandEndpoint("bridge", "Bridge two calls of an account"), h.bridge)
	rest.Register(s, commandEndpoint("join", "Add a call to another call's conference; a two-party bridge becomes a conference"), h.joinCall)
}

// Keyed is the idempotency key of a request.
type Keyed struct {
	Key string `header:"Idempotency-Key" maxLength:"255" doc:"A repeated request with the same key runs only once within ten minutes, on any node"`
}

// key identifies a request by its idempotency key, its arguments and the caller's scope.
func (k Keyed) key(ctx context.Context, request ...any) control.Key {
	return control.KeyOf(k.Key, append(request, auth.CallerOf(ctx).Scope)...)
}

// InCall names a live call in a path.
type InCall struct {
	Call string `path:"call" maxLength:"64" doc:"Id"`
	Keyed
}

func commandEndpoint(name, summary string) rest.Endpoint {
	return rest.Endpoint{Method: http.MethodPost, Path: "/calls/{call}/" + name, ID: name + "-call", Tag: ControlTag, Summary: summary,
		Access: auth.Manager, Asks: true, Errors: commandErrors}
}

// registerPlain registers a command without a body.
func (h *liveCalls) registerPlain(s *rest.Server, v control.Verb, name, summary string) {
	rest.Register(s, commandEndpoint(name, summary), func(ctx context.Context, in *InCall) (*rest.Reply[v1.Commanded], error) {
		return h.execute(ctx, *in, control.Command{Verb: v})
	})
}

func (h *liveCalls) registerToggle(s *rest.Server, v control.Verb, name, summary string) {
	registerCommand(s, h, name, summary, func(b v1.Switch) (control.Command, error) { return control.Command{Verb: v, On: b.On}, nil })
}

// registerCommand registers a command that read builds from the request body.
func registerCommand[B any](s *rest.Server, h *liveCalls, name, summary string, read func(B) (control.Command, error)) {
	rest.Register(s, commandEndpoint(name, summary), func(ctx context.Context, in *struct {
		InCall
		Body B
	}) (*rest.Reply[v1.Commanded], error) {
		k, err := read(in.Body)
		if err != nil {
			return nil, err
		}
		return h.execute(ctx, in.InCall, k)
	})
}

// verbCommand returns a command that runs one verb.
func verbCommand(v control.Verb, name string, properties map[string]any) (control.Command, error) {
	made, err := verb.Of(name, properties)
	if err != nil {
		return control.Command{}, problem.New(http.StatusUnprocessableEntity, "%s", err)
	}
	return control.Command{Verb: v, Verbs: []verb.Verb{made}}, nil
}

// asCaller adds the caller's identity, scope and idempotency key to a command.
func asCaller(ctx context.Context, key Keyed, k control.Command, more ...any) control.Command {
	who := auth.CallerOf(ctx)
	k.Key = key.key(ctx, append(more, k)...)
	k.Actor, k.Scope, k.By, k.Token = who.Actor(), who.Scope, rest.AuthorOf(ctx).String(), who.TokenHash()
	return k
}

func (h *liveCalls) execute(ctx context.Context, in InCall, k control.Command) (*rest.Reply[v1.Commanded], error) {
	k.Call = store.CallID(in.Call)
	return commandedView(h.switchboard.Board().Do(ctx, asCaller(ctx, in.Keyed, k)))
}

func commandedView(o control.Outcome, err error) (*rest.Reply[v1.Commanded], error) {
	if err != nil {
		return nil, asRefusal(err)
	}
	view := v1.Commanded{CallID: string(o.Call), ParticipantID: string(o.Participant), Slot: o.Slot}
	if o.Room != nil {
		view.RoomID = string(o.Room.ID)
	}
	return &rest.Reply[v1.Commanded]{Body: view}, nil
}

// asRefusal gives status 409 to the rejection of a call, unless the error has a status of its own.
func asRefusal(err error) error {
	if RefusesCall(err) && !errors.Is(err, store.ErrInvalid) && !errors.Is(err, store.ErrInsufficientFunds) &&
		!errors.Is(err, billing.ErrOutage) {
		return problem.New(http.StatusConflict, "%s", err)
	}
	return err
}

func (h *liveCalls) bridge(ctx context.Context, in *struct {
	InCall
	Body v1.OtherCall
}) (*rest.Reply[v1.Commanded], error) {
	k := asCaller(ctx, in.Keyed, control.Command{Call: store.CallID(in.Call)}, "bridge", in.Body)
	return commandedView(control.Outcome{Call: k.Call}, h.switchboard.Board().Bridge(ctx, k, store.CallID(in.Body.Call)))
}

func (h *liveCalls) joinCall(ctx context.Context, in *struct {
	InCall
	Body v1.Joining
}) (*rest.Reply[v1.Commanded], error) {
	k := asCaller(ctx, in.Keyed, control.Command{Call: store.CallID(in.Call), Role: cmp.Or(store.Role(in.Body.Role), store.RoleSpeaker)},
		"join", in.Body)
	return commandedView(control.Outcome{Call: k.Call}, h.switchboard.Board().Join(ctx, k, store.CallID(in.Body.Call)))
}

// checkURL validates the URL of a customer application, which may be empty.
func (h *liveCalls) checkURL(address string) error {
	return cmp.Or(store.ValidateProgramURL(address), h.reach.CheckURL(address))
}

func (h *liveCalls) readScript(b v1.Script, hook *verb.Hook, verbs *[]verb.Verb) (err error) {
	if (b.URL == "") == (len(b.Verbs) == 0) {
		return problem.New(http.StatusUnprocessableEntity, "give either url or verbs")
	}
	text, _ := json.Marshal(b.Verbs) // it has come as JSON
	if *verbs, err = verb.Parse(text); err == nil && h.recognition() != nil {
		err = verb.RefuseSpeech(*verbs)
	}
	if err != nil {
		return problem.New(http.StatusUnprocessableEntity, "verbs: %s", err)
	}
	hook.URL = b.URL
	if strings.HasPrefix(b.URL, "/") { // relative to the call's own application
		return nil
	}
	return h.checkURL(b.URL)
}

func targetOf(to v1.Target) (verb.Target, error) {
	targets := []verb.Target{{Type: "phone", Number: to.Number}, {Type: "user", Name: to.User}, {Type: "sip", SIPURI: to.SIP}}
	given := slices.DeleteFunc(targets, func(t verb.Target) bool { return t.String() == "" })
	if len(given) != 1 {
		return verb.Target{}, problem.New(http.StatusUnprocessableEntity, "to: give one of number, user and sip")
	}
	return given[0], nil
}

// findAccount finds an account by id or name, even while the database is unavailable.
func (h *liveCalls) findAccount(ctx context.Context, idOrName string) (store.Account, error) {
	return lookup.Account(ctx, h.replica, idOrName)
}

func (h *liveCalls) makeCall(ctx context.Context, in *struct {
	lookup.InAccount
	Keyed
	Body v1.NewCall
}) (*rest.Reply[v1.Commanded], error) {
	b := in.Body
	o, err := h.newCallRequest(ctx, in.Account, b.Application, b.Tag)
	if err != nil {
		return nil, err
	}
	if err := h.authorizeCallRequest(ctx, o, b); err != nil {
		return nil, err
	}
	o.From, o.Rings, o.StatusHook.URL, o.Key = b.From, time.Duration(b.Rings)*time.Second, b.StatusURL, in.key(ctx, o.Account.ID, b)
	if o.To, err = targetOf(b.To); err != nil {
		return nil, err
	}
	given := []bool{b.Application != "", b.URL != "", len(b.Verbs) > 0, b.Join != ""}
	switch {
	case len(slices.DeleteFunc(given, func(is bool) bool { return !is })) != 1:
		return nil, problem.New(http.StatusUnprocessableEntity, "give one of application, url, verbs and join to handle the answered call")
	case b.Join != "":
		if err := h.joinConference(ctx, &o, store.CallID(b.Join)); err != nil {
			return nil, fmt.Errorf("join: %w", err)
		}
	case b.Application == "":
		err = h.readScript(b.Script, &o.Hook, &o.Verbs)
	}
	if err := cmp.Or(err, h.checkURL(o.Hook.URL), h.checkURL(b.StatusURL)); err != nil {
		return nil, err
	}
	return commandedView(h.switchboard.Board().Make(ctx, o))
}

// newCallRequest prepares the request for an outbound call that is charged to an account.
func (h *liveCalls) newCallRequest(ctx context.Context, account, application string,
	tag json.RawMessage) (o control.CallRequest, err error) {
	if o.Account, err = h.findAccount(ctx, account); err != nil {
		return o, err
	}
	rest.SetAuditObject(ctx, store.Object{Kind: "account", ID: string(o.Account.ID), Name: o.Account.Name}, o.Account.CustomerID)
	who := auth.CallerOf(ctx)
	o.Actor, o.By, o.Token, o.Tag = who.Actor(), rest.AuthorOf(ctx).String(), who.TokenHash(), tag
	if tag != nil {
		if _, err := verbCommand(control.Tag, "tag", map[string]any{"data": tag}); err != nil {
			return o, err
		}
	}
	if application != "" {
		scope := store.Scope{CustomerID: o.Account.CustomerID, AccountID: who.Scope.AccountID}
		app, err := h.replica.Application(ctx, scope, application)
		if err != nil {
			return o, problem.Reference(err, "application "+problem.Excerpt(application))
		}
		o.Application = app.ID
	}
	return o, nil
}

// Line filters a list by telephone number or SIP user.
type Line struct {
	Number string `query:"number" maxLength:"255" doc:"Only calls from or to this number, in any notation, or this SIP user"`
}

// numberForms returns the notations in which a call may have the number of a filter.
func (h *liveCalls) numberForms(l Line) []string {
	if strings.TrimSpace(l.Number) == "" {
		return nil
	}
	text := strings.TrimSpace(l.Number)
	if typed, err := h.country.Typed(text); err == nil {
		return slices.AppendSeq([]string{text, typed}, h.country.Read(typed).Forms())
	}
	return []string{text}
}

// accountFilter resolves the optional account parameter of a query. It defaults to the account of an account token.
func (h *liveCalls) accountFilter(ctx context.Context, idOrName string) (store.AccountID, error) {
	if idOrName == "" {
		return auth.CallerOf(ctx).Scope.AccountID, nil
	}
	a, err := h.findAccount(ctx, idOrName)
	return a.ID, problem.Reference(err, "account "+problem.Excerpt(idOrName))
}

func (h *liveCalls) listLiveCalls(ctx context.Context, scope store.Scope, in *struct {
	rest.Tenant
	Line
	rest.Paging
	Account string `query:"account" maxLength:"255" doc:"Only calls charged to this account: id or name"`
	User    string `query:"user" maxLength:"255" doc:"Only the calls of this SIP user's phones, including those that ring"`
}) (*rest.Reply[v1.Live[v1.LiveCall]], error) {
	f := callinfo.Filter{Scope: scope, Numbers: h.numberForms(in.Line), After: store.CallID(in.Page().After)}
	var err error
	if f.Account, err = h.accountFilter(ctx, in.Account); err != nil {
		return nil, err
	}
	if f.User, err = lookup.UsernameFor(ctx, h.replica, h.realm, scope.CustomerID, in.User); err != nil {
		return nil, err
	}
	calls, whole := h.switchboard.Board().Live(ctx, f)
	limit, err := in.Page().Size()
	if err != nil {
		return nil, err
	}
	calls = calls[:min(len(calls), limit)]
	view, paired := h.lineViews(ctx, scope, calls)
	page := rest.PageOf(in.Page(), calls, func(c callinfo.Call) string { return string(c.ID) }, view).Body
	return &rest.Reply[v1.Live[v1.LiveCall]]{Body: v1.Live[v1.LiveCall]{Items: page.Items, Next: page.Next, Partial: !whole || !paired}}, nil
}

func liveView(c callinfo.Call) v1.LiveCall {
	return v1.LiveCall{ID: string(c.ID), ParentID: string(c.Parent), CustomerID: string(c.Customer), AccountID: string(c.Account),
		ApplicationID: string(c.Application), Direction: c.Direction, From: c.From, To: c.To, Status: string(c.Status), StartedAt: c.StartedAt,
		AnsweredAt: c.AnsweredAt, Node: rest.PlaceView(c.Node), ConferenceID: string(c.Conference), RoomName: c.RoomName,
		ParticipantID: string(c.Participant), Muted: c.Muted, Held: c.Held, Queue: c.Queue, CallLine: lineView(c),
		PayerID: string(c.Payer), Stream: c.Stream}
}
