package apitest

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/controlsocket"
	"github.com/conclave-voice/conclave/api/nodes"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/api/webhook"
	"github.com/conclave-voice/conclave/billing"
	"github.com/conclave-voice/conclave/callflow/call/mediastats"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/callflow/peers"
	"github.com/conclave-voice/conclave/callflow/trunk"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/recording"
	"github.com/conclave-voice/conclave/jambonz/tunnel"
	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/office/groups"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/office/mailbox/clips"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/sip/capture/ondemand"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/journal"
	"github.com/conclave-voice/conclave/store/journal/wal"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
)

// tenantData has one object of each kind for a customer.
type tenantData struct {
	customer    store.Customer
	account     store.Account
	number      store.AccessNumber
	room        store.Room
	conference  store.Conference
	participant store.Participant
	left        store.Participant // has an xDR
	call        store.Call
	recording   store.Recording
	segment     store.RecordingSegment
	transcript  store.Transcript
	webhook     store.Webhook
	application store.Program
	person      store.Person // whose password is annsPassword
}

// fixture is an API over a real store with two customers.
type fixture struct {
	testing.TB
	store      *sqlstore.Store
	calls      *switchboard
	clock      *clockwork.FakeClock
	focus      *recordingFocus
	media      someMedia
	journal    *journal.Journal
	log        *strings.Builder
	recordings string // the folder with their files
	server     *httptest.Server
	config     backend.Config
	handler    http.Handler
	one, two   tenantData
	tokens     map[string]string // secrets by name
}

// direct asks the store without a guard.
type direct struct{}

func (direct) Do(ctx context.Context, ask func(context.Context) error) error { return ask(ctx) }

func (direct) Contend(ctx context.Context, _ store.AccountID, ask func(context.Context) error) error {
	return ask(ctx)
}

// recordingFocus notes the commands that it is given.
type recordingFocus struct {
	commands []string
	speakers []conference.Speaker
}

func (f *recordingFocus) Speakers(context.Context, store.ConferenceID) ([]conference.Speaker, error) {
	return f.speakers, nil
}

func (f *recordingFocus) Do(_ context.Context, k conference.Command) error {
	var steps []string
	for _, step := range k.Steps() {
		steps = append(steps, describeCommand(step))
	}
	f.commands = append(f.commands, strings.Join(steps, " + ")+" "+k.By.String())
	return nil
}

func describeCommand(k conference.Command) string {
	what := string(k.Verb)
	switch k.Verb {
	case conference.Reschedule:
		what += " " + k.Schedule.Length.String()
	case conference.Whisper:
		what += " " + string(k.To)
	case conference.Record:
		what += " " + string(k.Recording.Format)
	}
	return what
}

// someMedia returns preset media statistics.
type someMedia map[store.ParticipantID]mediastats.Quality

func (m someMedia) Qualities(context.Context, []store.Participant) map[store.ParticipantID]mediastats.Quality {
	return m
}

func newFixture(t testing.TB, open bool) *fixture { return fixtureOn(t, sqltest.SQLite(t), open) }

func fixtureOn(t testing.TB, s *sqlstore.Store, open bool) *fixture {
	f := &fixture{TB: t, clock: clockwork.NewFakeClockAt(time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)), focus: &recordingFocus{}, media: someMedia{},
		log: &strings.Builder{}, tokens: map[string]string{}}
	f.store = s
	tariff := store.Tariff{ID: store.NewTariffID(), Name: "conferencing", Currency: "USD"}
	f.must(f.store.CreateTariff(t.Context(), tariff))
	f.must(f.store.PutRate(t.Context(), store.Rate{TariffID: tariff.ID, Service: store.ServiceConferencing, Price: store.Price{PerMinute: money.MustParse("0.03"), First: time.Minute, Next: time.Minute}}))
	f.must(f.store.CreateTariff(t.Context(), store.Tariff{ID: store.NewTariffID(), Name: "spare", Currency: "USD"}))
	f.recordings = t.TempDir()
	archive, err := recording.NewArchive(recording.Config{Dir: f.recordings, Place: store.Place{Site: "here", Node: "n1"}}, nil, 0)
	f.must(err)
	t.Cleanup(func() { f.must(archive.Close()) })
	f.must(f.store.PutCarrier(t.Context(), store.Carrier{ID: store.NewCarrierID(), Name: "gateway", Address: "192.0.2.1", Transport: "udp"}))
	f.fill(&f.one, "one", "18001", tariff.ID)
	f.fill(&f.two, "two", "18002", tariff.ID)
	f.journal, err = journal.Open(journal.Config{Config: wal.Config{Dir: t.TempDir()}}, f.store, direct{}, f.clock, hclog.NewNullLogger())
	f.must(err)
	t.Cleanup(func() { f.journal.Close() })
	guard, err := screening.NewGuard(screening.DefaultGuardConfig(), f.clock)
	f.must(err)
	f.calls = &switchboard{calls: []callinfo.Call{runningCall(f.one), runningCall(f.two)}}
	f.config = backend.Config{Store: f.store, Copy: f.store, Switchboard: f.calls,
		Events: events.New(events.Config{Site: "here", Clock: f.clock}),
		Ledger: billing.NewLedger(f.store, f.clock), Losses: billing.NewLosses(f.store, f.clock, hclog.NewNullLogger()),
		Rewinds:  f.store.Watermarks(),
		Database: backend.NewDatabase(f.store.Ping, f.clock), Focus: func(store.Place) backend.Focus { return f.focus }, Media: f.media,
		Place: store.Place{Site: "here", Node: "n1"}, Journal: f.journal, Replay: f.replay(),
		Codecs:    nodes.Codecs(codec.NewRegistry(codec.PCMU(), absent())),
		Hosted:    func(store.Scope, store.ConferenceID) (store.Conference, bool) { return store.Conference{}, false },
		TestCalls: failingCarriers{}, Nodes: fakeNodes{}, Trunks: trunk.NewRouteTable(f.store, f.clock), Carriers: trunk.NewCarrierHealth(nil, nil, nil, f.clock, hclog.NewNullLogger()), Inviter: inviting{},
		Files: peers.NewRecordings(store.Place{Site: "here", Node: "n1"}, archive, nil),
		Cluster: backend.NewStandalone(func() v1.Node { return v1.Node{Site: "here", Node: "n1"} },
			func() v1.NodeStatus { return v1.NodeStatus{Ready: "ready", Store: "ok"} }, func(bool) {}, func(int64) []v1.LoadPoint { return nil }),
		Realm:            "conclave",
		CustomerSIPUsers: 100,
		Captures:         &ondemand.Coordinator{Recorder: ondemand.NewRecorder(ondemand.Config{Clock: f.clock})},
		LinkKeys:         func() [][]byte { return [][]byte{[]byte("what the nodes share")} },
		Open:             open, Guard: guard, Clock: f.clock, Logger: hclog.New(&hclog.LoggerOptions{Output: f.log, Level: hclog.Debug})}
	f.config.OfficeState, err = officestate.Open(officestate.Config{Clock: f.clock, Logger: hclog.NewNullLogger()})
	f.must(err)
	f.config.Groups = groups.New(f.config.OfficeState, activity.NewBoard(f.config.Place, f.clock), f.clock)
	f.config.Sockets = controlsocket.NewServer(controlsocket.Config{Clock: f.clock, Logger: hclog.NewNullLogger()})
	t.Cleanup(f.config.Sockets.Close)
	f.config.Clients = tunnel.NewHub(f.config.Place, f.clock)
	f.config.Presence = &somePresence{}
	f.config.Mailboxes = mailbox.New(mailbox.Config{
		State: f.config.OfficeState, Clips: &clips.Store{Dir: t.TempDir()}, Clock: f.clock, Logger: hclog.NewNullLogger(),
	})
	f.config.Phones.DeviceOrigin = "https://pbx.example"
	f.config.Phones.Push = sqlstore.NewPushGateways(f.store, store.MaxPushGateways)
	f.config.Recordings = f.recordingServices(t.TempDir())
	f.config.PersonalData = f.personalData()
	f.handler = api.New(f.config)
	f.server = httptest.NewServer(f.handler)
	t.Cleanup(f.server.Close)
	f.token("operator", store.TokenOperator, "", time.Time{})
	f.token("customer", store.TokenCustomer, f.one.customer.ID, time.Time{})
	f.token("reader", store.TokenReadOnly, f.one.customer.ID, time.Time{})
	f.token("other", store.TokenCustomer, f.two.customer.ID, time.Time{})
	return f
}

func (f *fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func (f *fixture) token(name string, role store.TokenRole, c store.CustomerID, expires time.Time) {
	f.tokens[name] = auth.NewSecret()
	f.must(f.store.CreateToken(f.Context(), store.APIToken{ID: store.NewTokenID(), Name: name, Hash: auth.HashToken(f.tokens[name]),
		Role: role, CustomerID: c, CreatedAt: f.clock.Now(), ExpiresAt: expires}))
}

// fill gives a customer one of everything.
func (f *fixture) fill(d *tenantData, name, number string, tariff store.TariffID) {
	ctx, now := f.Context(), f.clock.Now()
	place := store.Place{Site: "here", Node: "n1"}
	if d.customer.ID == "" {
		d.customer = store.Customer{ID: store.NewCustomerID(), Name: name, CreatedAt: now}
		f.must(f.store.CreateCustomer(ctx, d.customer))
	}
	d.account = store.Account{ID: store.NewAccountID(), CustomerID: d.customer.ID, Name: "account " + name, Currency: "USD",
		TariffID: tariff, Balance: 100 * money.Unit, CreatedAt: now}
	f.must(f.store.CreateAccount(ctx, d.account, "test"))
	d.number = store.AccessNumber{ID: store.NewAccessNumberID(), Number: number, Application: store.ApplicationConference,
		CodeSpace: "space " + name, CustomerID: d.customer.ID}
	f.must(f.store.CreateAccessNumber(ctx, d.number))
	room, err := f.store.CreateRoom(ctx, store.Room{ID: store.NewRoomID(), CustomerID: d.customer.ID, AccountID: d.account.ID, Name: "room " + name,
		CodeSpace: "space " + name, HomeSite: "here", GuestRole: store.RoleSpeaker, EntrySound: store.SoundTone, ExitSound: store.SoundTone,
		CreatedAt: now, UpdatedAt: now}, 6)
	f.must(err)
	d.room = room
	d.conference = store.Conference{ID: store.NewConferenceID(), RoomID: room.ID, CustomerID: d.customer.ID, AccountID: d.account.ID,
		RoomName: room.Name, Kind: store.KindMain, Focus: place, Incarnation: 1, Epoch: 1, StartedAt: now}
	f.must(f.store.OpenConference(ctx, d.conference))
	d.call = store.Call{ID: store.NewCallID(), SIPCallID: "call of " + name, CustomerID: d.customer.ID, Direction: "in", From: "1", To: "2",
		Source: "127.0.0.1:5060", Transport: "udp", Node: place, StartedAt: now}
	f.must(f.store.PutCall(ctx, d.call))
	f.keepRecording(d, place)
	d.webhook = store.Webhook{ID: store.NewWebhookID(), CustomerID: d.customer.ID, URL: "https://" + name + ".example/", Secret: webhook.NewSecret(), CreatedAt: now}
	f.must(f.store.CreateWebhook(ctx, d.webhook))
	d.application = store.Program{ID: store.NewApplicationID(), CustomerID: d.customer.ID, AccountID: d.account.ID, Name: "menu " + name, URL: "wss://calls-of-" + name + ".test/",
		Variables: map[string]string{"key": "variable of " + name}, Secret: "secret of " + name, HomeSite: "here", CreatedAt: now}
	f.must(f.store.PutApplication(ctx, d.application))
	d.person = store.Person{ID: store.NewPersonID(), Name: "Ann " + name, Email: "ann@" + name + ".example", Role: store.TokenCustomer, CustomerID: d.customer.ID, Password: annsHash(), CreatedAt: now}
	f.must(f.store.CreatePerson(ctx, d.person))
	d.participant, d.left = f.stay(d, place), f.stay(d, place)
	_, err = f.store.SettleStay(ctx, f.record(d.left))
	f.must(err)
}

// keepRecording gives a customer a recording that has ended, with a file of 1000 octets.
func (f *fixture) keepRecording(d *tenantData, place store.Place) {
	now := f.clock.Now()
	d.recording = store.Recording{ID: store.NewRecordingID(), CustomerID: d.customer.ID, RoomID: d.room.ID, ConferenceID: d.conference.ID,
		RoomName: d.room.Name, Format: store.FormatWAV, StartedAt: now, StoppedAt: now, Reason: store.RecordingStopped}
	d.segment = store.RecordingSegment{ID: store.NewSegmentID(), RecordingID: d.recording.ID, Number: 1, ConferenceID: d.conference.ID, Place: place,
		Path: string(d.recording.ID), StartedAt: now, EndedAt: now, Length: 1500 * time.Millisecond, Octets: 1000}
	f.must(f.store.PutRecording(f.Context(), d.recording))
	f.must(f.store.PutSegment(f.Context(), d.segment))
	f.keepTranscript(d, 1)
	folder := filepath.Join(f.recordings, d.segment.Path)
	f.must(os.Mkdir(folder, 0o700))
	f.must(os.WriteFile(filepath.Join(folder, "mix.wav"), bytes.Repeat([]byte("0123456789"), 100), 0o600))
	for name, content := range map[string]string{
		"segment.json":    `{"Video":true}`,
		"ann-camera.webm": "pictures",
		"videos.json":     `[{"file":"ann-camera.webm","source":{"id":"ann","kind":"camera"},"name":"Ann","periods":[{"start":500000000}]}]`,
	} {
		f.must(os.WriteFile(filepath.Join(folder, name), []byte(content), 0o600))
	}
}

func (f *fixture) stay(d *tenantData, place store.Place) store.Participant {
	p := f.participant(d, place)
	f.must(f.store.BeginStay(f.Context(), p, money.Unit))
	return p
}

// participant returns a tenant's participant that is not in the store.
func (f *fixture) participant(d *tenantData, place store.Place) store.Participant {
	return store.Participant{ID: store.NewParticipantID(), ConferenceID: d.conference.ID, RoomID: d.room.ID, CustomerID: d.customer.ID,
		AccountID: d.account.ID, CallID: d.call.ID, Role: store.RoleSpeaker, Caller: "alice", Called: d.number.Number, Ingress: place, Focus: place,
		Incarnation: 1, Epoch: 1, JoinedAt: f.clock.Now(), Currency: "USD",
		Rate: store.Rate{TariffID: d.account.TariffID, Service: store.ServiceConferencing, Price: store.Price{PerMinute: money.MustParse("0.03"), First: time.Minute, Next: time.Minute}}}
}

// record is the xDR of a stay of 90 seconds.
func (f *fixture) record(p store.Participant) store.XDR {
	end := p.JoinedAt.Add(90 * time.Second)
	return store.XDR{ID: p.ID, ConferenceID: p.ConferenceID, RoomID: p.RoomID, RoomName: "room", CustomerID: p.CustomerID, AccountID: p.AccountID,
		CallID: p.CallID, Service: store.ServiceConferencing, Caller: p.Caller, Called: p.Called, Ingress: p.Ingress, Focus: p.Focus, Epoch: p.Epoch,
		StartedAt: p.JoinedAt, EndedAt: end, Duration: 90 * time.Second, Billed: 2 * time.Minute, Rate: p.Rate, Amount: money.MustParse("0.06"),
		Currency: "USD", Cause: store.CauseHangup, RecordedAt: end}
}

// logged stops the server, so that all is logged, and returns the log.
func (f *fixture) logged() string {
	f.server.Close()
	return f.log.String()
}

// ask sends a request with a token, by name, and returns the status and the body.
func (f *fixture) ask(token, method, path, body string) (int, string) {
	f.Helper()
	req, err := http.NewRequestWithContext(f.Context(), method, f.server.URL+path, strings.NewReader(body))
	f.must(err)
	if body != "" {
		req.Header.Set("Content-Type", "application/json")
	}
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+f.tokens[token])
	}
	res, err := http.DefaultClient.Do(req)
	f.must(err)
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	f.must(err)
	return res.StatusCode, string(text)
}

// inviting accepts calls to all but invalid numbers.
type inviting struct{}

func (inviting) Invite(_ context.Context, in outbound.Invitation) (store.CallID, error) {
	if in.To.String() == "112" {
		return "", dialplan.ErrEmergency
	}
	return "call", nil
}

func (inviting) Explain(_ context.Context, q outbound.Query) (dialplan.Target, error) {
	if q.Dialled == "112" {
		return dialplan.Target{}, dialplan.ErrEmergency
	}
	return dialplan.Target{Kind: dialplan.Carrier, Name: q.Dialled}, nil
}

func (inviting) Connect(context.Context, outbound.Connection) (store.CallID, error) {
	return "call", nil
}

// failingCarriers are calls that no carrier takes.
type failingCarriers struct{}

func (failingCarriers) Call(_ context.Context, ways []routing.Route, _ trunk.Call) (r trunk.TestReport, err error) {
	for _, w := range ways {
		r.Tries = append(r.Tries, trunk.Try{Carrier: w.Carrier.Name, Outcome: trunk.Failed, Status: 503})
	}
	return r, nil
}

// replay is that of a second journal. With retention, the fixture's own would wait for its clock.
func (f *fixture) replay() backend.Replay {
	c := journal.Config{Config: wal.Config{Dir: f.TempDir()}, Retention: &journal.Retention{Node: "n1"}}
	j, err := journal.Open(c, f.store, direct{}, f.clock, hclog.NewNullLogger())
	f.must(err)
	f.Cleanup(func() { j.Close() })
	return j.Replay()
}
