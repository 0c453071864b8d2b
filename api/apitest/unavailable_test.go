package apitest

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/callcontrol"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/peers"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/mixer"
	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/engine"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/media/sockets"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/replica"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/testenv/browser"
	"github.com/conclave-voice/conclave/web/portal"
)

// copied is a store whose tokens stay readable while it is unavailable.
type copied struct {
	*sqlstore.Store
	reader *replica.Reader
}

func (s copied) TokenByHash(ctx context.Context, hash string) (store.APIToken, error) {
	return s.reader.TokenByHash(ctx, hash)
}

// origins has the origins of the node's own callers.
type origins map[store.ParticipantID]member.Origin

func (o origins) Origins([]store.ParticipantID) map[store.ParticipantID]member.Origin { return o }

// withoutDatabase is withConference, followed by a database outage.
func withoutDatabase(t *testing.T, prepare ...func(*fixture)) (f *fixture, c *conference.Conference, guest store.ParticipantID) {
	f, c, guest = withConference(t, func(f *fixture) conference.Store { return f.journal }, prepare...)
	f.must(f.store.Close())
	return f, c, guest
}

// withConference is a fixture whose node hosts a conference of customer one, with a host and a guest whose number is
// withheld. The node writes about it to records. prepare runs before the replica is filled.
func withConference(t *testing.T, records func(*fixture) conference.Store,
	prepare ...func(*fixture)) (f *fixture, c *conference.Conference, guest store.ParticipantID) {
	f = newFixture(t, false)
	for _, add := range prepare {
		add(f)
	}
	self := store.Place{Site: "here", Node: "n1"}
	r, err := replica.Open(t.Context(), replica.DefaultConfig(filepath.Join(t.TempDir(), "copy.db")), f.store, f.clock, hclog.NewNullLogger())
	f.must(err)
	t.Cleanup(func() { f.must(r.Close()) })
	f.must(r.Refresh(t.Context()))

	prompts, err := prompt.Load()
	f.must(err)
	ticks := engine.New(1)
	host := conference.NewHost(conference.Config{Place: self, Engine: ticks, Store: records(f), Prompts: prompts, Clock: f.clock, Logger: hclog.NewNullLogger()})
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan error, 2)
	go func() { done <- ticks.Run(ctx) }()
	go func() { done <- host.Run(ctx) }()
	t.Cleanup(func() { stop(); f.must(errors.Join(<-done, <-done)) })
	ports, err := sockets.NewPorts(netip.MustParseAddr("127.0.0.1"), 31000, 31999)
	f.must(err)
	known := origins{}
	for _, role := range []store.Role{store.RoleModerator, store.RoleSpeaker} {
		guest = store.NewParticipantID()
		seat, err := host.Admit(t.Context(), conference.Admission{Room: conference.Spec{Room: f.one.room}, Role: role, Participant: guest, Caller: "anonymous", Kind: store.KindMain, Epoch: 2})
		f.must(err)
		media, err := session.Open(ports, codec.NewRegistry())
		f.must(err)
		t.Cleanup(media.Close)
		f.must(seat.Enter(mixer.NewPort(media, nil), nil))
		c = seat.Conference()
		known[guest] = member.Origin{Call: "call", Caller: "4989111", Called: "18001", Ingress: self, JoinedAt: f.clock.Now()}
	}

	everywhere := peers.NewEverywhere(self, backend.NewLocalFocus(host), known, nil, func() []store.Place { return []store.Place{self} })
	reader := replica.NewReader(f.store, r, direct{})
	f.config.Store, f.config.Copy = copied{f.store, reader}, reader
	f.config.Focus = func(at store.Place) backend.Focus { return everywhere.At(at) }
	f.config.Nodes, f.config.Hosted = everywhere, host.Hosted
	f.server.Config.Handler = api.New(f.config)
	return f, c, guest
}

// Authorized users can see and control running conferences without the database.
func TestConferencesWithoutTheDatabase(t *testing.T) {
	f, c, guest := withoutDatabase(t)
	conf, participant := "/api/v1/conferences/"+string(c.ID()), "/api/v1/participants/"+string(guest)
	read := func(token, path string, into any) {
		t.Helper()
		status, body := f.ask(token, http.MethodGet, path, "")
		if status != http.StatusOK {
			t.Fatalf("%s: %d %s", path, status, body)
		}
		f.must(json.Unmarshal([]byte(body), into))
	}
	for token, want := range map[string]int{"operator": 1, "customer": 1, "reader": 1, "other": 0} {
		var list v1.Page[v1.Conference]
		read(token, "/api/v1/conferences", &list)
		if len(list.Items) != want || list.FromNodes == nil || !list.FromNodes.AsOf.Equal(f.clock.Now()) {
			t.Errorf("%s sees %+v", token, list)
		}
	}
	for token, caller := range map[string]string{"operator": "4989111", "customer": "anonymous"} {
		var people v1.Page[v1.Participant]
		read(token, conf+"/participants?limit=1", &people)
		read(token, conf+"/participants?limit=1&after="+people.Next, &people)
		if len(people.Items) != 1 || people.Items[0].ID != string(guest) || people.Items[0].Caller != caller || people.Items[0].Called != "18001" {
			t.Errorf("%s sees %+v", token, people)
		}
		var one v1.Participant
		read(token, participant, &one)
		if one.Caller != caller || one.AccountID != string(f.one.account.ID) || one.FromNodes == nil {
			t.Errorf("%s sees %+v", token, one)
		}
	}
	for _, refused := range []struct {
		token, method, path, body string
		status                    int
		says                      string
	}{
		{"other", "GET", conf, "", 503, "is not active"}, {"other", "POST", conf + "/end", "", 503, "is not active"},
		{"other", "DELETE", participant, "", 503, "not in an active conference"}, {"other", "GET", participant, "", 503, "not in an active conference"},
		{"reader", "POST", conf + "/end", "", 403, "readonly"}, {"nobody", "GET", conf, "", 401, "unknown"},
		{"operator", "GET", conf + "?at=2026-03-01T10:00:00Z", "", 503, "try again"}, {"operator", "GET", "/api/v1/conferences?ended=true", "", 503, "try again"},
		{"operator", "GET", conf + "/participants?left=true", "", 503, "try again"},
	} {
		status, body := f.ask(refused.token, refused.method, refused.path, refused.body)
		if status != refused.status || !strings.Contains(body, refused.says) || status == 503 &&
			!strings.Contains(body, backend.ErrUnavailable.Error()) {
			t.Errorf("%s %s %s: %d %s", refused.token, refused.method, refused.path, status, body)
		}
	}
	for _, command := range []struct{ method, path, body string }{
		{"PATCH", participant, `{"muted":true}`}, {"PATCH", conf, `{"locked":true}`},
	} {
		if status, body := f.ask("customer", command.method, command.path, command.body); status != http.StatusNoContent {
			t.Errorf("%+v: %d %s", command, status, body)
		}
	}
	var state v1.ConferenceState
	read("reader", conf, &state)
	if !state.Locked || len(state.Participants) != 2 || !state.Participants[1].MutedByModerator || state.Participants[0].MutedByModerator || state.Phase != "open" || state.FromNodes == nil {
		t.Errorf("%+v", state)
	}
	for _, command := range []struct{ method, path string }{{"DELETE", participant}, {"POST", conf + "/end"}} {
		if status, body := f.ask("operator", command.method, command.path, ""); status != http.StatusNoContent {
			t.Errorf("%+v: %d %s", command, status, body)
		}
	}
	var list v1.Page[v1.Conference]
	read("operator", "/api/v1/conferences", &list)
	if len(list.Items) != 0 {
		t.Errorf("after the end: %+v", list)
	}
}

// The portal shows and controls them too, and names the source of its data.
func TestPortalWithoutTheDatabase(t *testing.T) {
	f, _, _ := withoutDatabase(t)
	mux := http.NewServeMux()
	mux.Handle("/api/", f.server.Config.Handler)
	mux.Handle(portal.Prefix, portal.Handler())
	f.server.Config.Handler = mux
	b := browser.Start(t)
	b.Open(f.server.URL + portal.Prefix + "#/conferences")
	b.Click("main", "Use an API token")
	b.Type("#token", f.tokens["operator"])
	b.Click("form", "Sign in")
	b.Shows("The database is unavailable", "room one")
	b.Click("main", "room one")
	b.Shows("This data comes from the nodes", "anonymous")
	b.Click("main", "Lock")
	b.Shows("open, locked", "Unlock")
	b.Click("tr[2]", "Mute")
	b.Shows("muted by a moderator")
	b.Click("nav", "Calls")
	b.Shows("The database does not answer; try again")
}

// Every operation that needs the database reports its outage, and no other error.
func TestOperationsNameTheDatabase(t *testing.T) {
	t.Run("the first to find out", func(t *testing.T) { operationsNameTheDatabase(t, false) })
	t.Run("when the node knows", func(t *testing.T) { operationsNameTheDatabase(t, true) })
}

func operationsNameTheDatabase(t *testing.T, known bool) {
	f, _, _ := withoutDatabase(t, func(f *fixture) {
		f.must(f.store.PutSIPUser(t.Context(), store.SIPUser{Username: "bob", Realm: "conclave", AccountID: f.one.account.ID, Extension: "101",
			HA1MD5: strings.Repeat("a", 32), HA1SHA256: strings.Repeat("b", 64)}))
	})
	d := f.config.Database
	for name, op := range f.operations() {
		d.SetAvailable(!known)
		method, path, _ := strings.Cut(name, " ")
		path = fillIn(path, f.one) + queries(f.one)[op.OperationID]
		status, body := f.ask("operator", method, path, bodies(f.one)[op.OperationID])
		named := status == http.StatusServiceUnavailable && strings.Contains(body, backend.ErrUnavailable.Error())
		switch {
		case slices.Contains([]string{"Cluster", "Journal", callcontrol.ControlTag, "Queues", "Events"}, op.Tags[0]) &&
			op.OperationID != "remove-node" && op.OperationID != "acknowledge-alarms", strings.HasSuffix(path, "/streams"),
			op.Tags[0] == "jambonz" && !strings.Contains(path, "/Applications"),
			strings.Contains(path, "/scripts/"), strings.Contains(path, "/captures"),
			op.Tags[0] == "Phone book" && method == http.MethodGet,
			op.Tags[0] == "Voice mail" && op.OperationID != "list-mailboxes",
			op.Tags[0] == "Office" && !strings.Contains(path, "/customers/") && !strings.HasSuffix(op.OperationID, "-group") &&
				op.OperationID != "list-groups" &&
				(!strings.Contains(path, "/devices") || method == http.MethodGet && strings.Contains(path, "/sip-users/")),
			op.OperationID == "get-phone-credentials", op.OperationID == "sign-out", strings.HasSuffix(path, "registrations"),
			op.OperationID == "call-into-room", op.OperationID == "connect-numbers", op.OperationID == "explain-destination":
			if named {
				t.Errorf("%s needs no database: %s", name, body)
			}
		case !known && op.Tags[0] == "Session" && status < http.StatusInternalServerError:
			// A token has no session: that is answered before the database is asked.
		default:
			if !named && op.OperationID != "list-conferences" && op.OperationID != "get-session" && op.OperationID != "try-prompt" && op.OperationID != "list-sentences" {
				t.Errorf("%s: %d %s", name, status, body)
			}
		}
	}
}

// The database has lost a block, whose replay would undo this request.
func TestAnEditWaitsForTheReplay(t *testing.T) {
	f, replay := newFixture(t, false), error(store.ErrUnreached)
	f.config.Database.ConfirmEdit = func(context.Context) error { return replay }
	account := rest.Prefix + "/accounts/" + string(f.one.account.ID)
	expect := func(want int, method, path, body string) {
		t.Helper()
		if status, text := f.ask("operator", method, path, body); status != want || strings.Contains(text, "may have been applied") {
			t.Errorf("%s %s: %d %s", method, path, status, text)
		}
	}
	expect(http.StatusServiceUnavailable, http.MethodPatch, account, `{"blocked":false}`)
	expect(http.StatusCreated, http.MethodPost, account+"/top-ups", `{"amount":"5.00"}`)
	replay = nil
	expect(http.StatusOK, http.MethodPatch, account, `{"blocked":false}`)
}

// Requests wait for a slow database, but not for one that is known to be unavailable.
func TestUnresponsiveDatabase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var silent atomic.Bool
		d := backend.NewDatabase(func(ctx context.Context) error {
			if silent.Load() {
				<-ctx.Done()
			}
			return ctx.Err()
		}, clockwork.NewRealClock())
		ctx, stop := context.WithCancel(t.Context())
		go d.Run(ctx)
		defer synctest.Wait()
		defer stop()
		took := func(query func(context.Context) (int, error)) (time.Duration, error) {
			began := time.Now()
			_, err := backend.Query(ctx, d, query)
			return time.Since(began), err
		}
		if took, err := took(func(context.Context) (int, error) { time.Sleep(20 * time.Second); return 0, nil }); took != 20*time.Second || err != nil {
			t.Errorf("a slow question ended after %v: %v", took, err)
		}
		silent.Store(true)
		unanswered := func(ctx context.Context) (int, error) { <-ctx.Done(); return 0, ctx.Err() }
		if took, err := took(unanswered); took > backend.PingEvery+backend.PingTimeout || err != backend.ErrLost {
			t.Errorf("after %v: %v", took, err)
		}
		if took, err := took(unanswered); took != 0 || err != backend.ErrUnavailable {
			t.Errorf("after %v: %v", took, err)
		}
		silent.Store(false)
		time.Sleep(backend.PingTimeout + backend.PingEvery)
		if _, err := took(func(context.Context) (int, error) { return 0, nil }); err != nil {
			t.Errorf("it is back: %v", err)
		}
	})
}

func TestAnOutageThatHasJustEndedIsNoInternalError(t *testing.T) {
	d := backend.NewDatabase(func(context.Context) error { return nil }, clockwork.NewFakeClock())
	bug := errors.New("syntax error")
	for cause, want := range map[error]error{
		store.ErrUnreached: backend.ErrLost, store.ErrReadOnly: backend.ErrLost, store.ErrSuperseded: backend.ErrLost, bug: bug,
	} {
		if err := d.Do(t.Context(), func(context.Context) error { return errors.Join(cause) }); !errors.Is(err, want) {
			t.Errorf("%v: %v", cause, err)
		}
	}
}
