package e2e

import (
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/media/codec/g729"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/postgres"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// adHocOffice has three colleagues, each with an account, a number and a phone, and Peter, who calls from outside. Their tones are
// 0 to 3, beginning with Peter's.
type adHocOffice struct {
	*testing.T
	ctx                      context.Context
	node                     *node.Node // that takes the API's requests
	peter, alice, bob, carol *baresip.Phone
	accounts                 map[string]string // names by id
}

const alicesNumber, bobsNumber, carolsNumber = "4930555001", "4930555002", "4930555003"

// newAdHocOffice sets prices whose first interval outlasts every test: 0.30 for conferencing, 0.20 for an incoming call and 0.50 for
// an outgoing one.
func newAdHocOffice(t *testing.T, ctx context.Context, n *node.Node) *adHocOffice {
	o := &adHocOffice{T: t, ctx: ctx, node: n, accounts: map[string]string{}}
	for service, price := range map[string]string{"conferencing": "0.03", "incoming": "0.02", "outgoing": "0.05"} {
		o.run("tariffs", "set-rate", "Standard", price, "--service", service, "--first", "600", "--next", "600")
	}
	var phones []*baresip.Phone
	for i, name := range []string{"alice", "bob", "carol"} {
		o.addAccount(name, "Acme", "Standard", "10.00")
		addUser(t, ctx, n, name, name)
		o.run("numbers", "add", []string{alicesNumber, bobsNumber, carolsNumber}[i], "--forward", "sip:"+name+"@conclave", "--account", name)
		phones = append(phones, deskPhone(t, ctx, i+1, name, n.SIP(), baresip.Options{Answers: true}))
	}
	o.peter, o.alice, o.bob, o.carol = phone(t, 0, baresip.Options{}), phones[0], phones[1], phones[2]
	return o
}

func (o *adHocOffice) run(args ...string) string {
	o.Helper()
	return command(o.T, o.ctx, o.node, args...)
}

func (o *adHocOffice) addAccount(name, customer, tariff, balance string) {
	o.Helper()
	var a v1.Account
	must(o.T, o.node.Read(o.ctx, &a, "accounts", "add", name, "--customer", customer, "--tariff", tariff, "--balance", balance))
	o.accounts[a.ID] = name
}

// peterCallsAlice returns the id of the call to Alice's phone.
func (o *adHocOffice) peterCallsAlice(at *node.Node) string {
	o.Helper()
	must(o.T, o.peter.Call(o.ctx, alicesNumber, at.SIP()))
	talk(o.T, o.ctx, o.peter, 0, o.alice, 1)
	return o.liveCall("out", "alice").ID
}

func (o *adHocOffice) liveCall(direction, to string) v1.LiveCall {
	o.Helper()
	is := func(c v1.LiveCall) bool { return c.Direction == direction && c.To == to && c.ConferenceID != "" }
	calls := live(o.T, o.ctx, o.node, "the call to "+to, func(calls []v1.LiveCall) bool { return slices.ContainsFunc(calls, is) })
	return calls[slices.IndexFunc(calls, is)]
}

// addColleagues adds Bob and Carol by their numbers.
func (o *adHocOffice) addColleagues(account, call string) {
	o.Helper()
	for _, number := range []string{bobsNumber, carolsNumber} {
		mustPost(o.T, o.ctx, o.node, "/accounts/"+account+"/calls", "", `{"to":{"number":"+`+number+`"},"join":"`+call+`"}`)
	}
	o.hearOneAnother(0, 1, 2, 3)
}

func (o *adHocOffice) hearOneAnother(who ...int) {
	o.Helper()
	phones := []*baresip.Phone{o.peter, o.alice, o.bob, o.carol}
	for _, listener := range who {
		for _, speaker := range who {
			if speaker != listener {
				must(o.T, phones[listener].Hears(o.ctx, tone.Caller(speaker), 500*time.Millisecond))
			}
		}
	}
}

// listed waits until the only ad-hoc conference has so many participants present and gone.
func (o *adHocOffice) listed(present, gone int) v1.AdHocConference {
	o.Helper()
	return await(o.T, o.ctx, "the conference is listed", func() ([]v1.AdHocConference, bool) {
		page, err := client.Get[v1.Page[v1.AdHocConference]](o.ctx, apiOf(o.T, o.node), "/ad-hoc-conferences", nil)
		must(o.T, err)
		list := page.Items
		return list, len(list) == 1 && len(list[0].Present) == present && len(list[0].Gone) == gone &&
			!slices.ContainsFunc(list[0].Gone, func(m v1.GoneMember) bool { return m.LeftAt.IsZero() })
	})[0]
}

// othersHangUp ends the conference that Alice has left.
func (o *adHocOffice) othersHangUp() {
	o.Helper()
	must(o.T, o.peter.Hangup(o.ctx))
	must(o.T, o.bob.Hangup(o.ctx))
	closedByNode(o.T, o.ctx, o.carol)
	noCalls(o.T, o.ctx, o.node)
}

// charged waits until nothing is reserved, and compares the number of usage records by account, service and amount.
func (o *adHocOffice) charged(want map[string]int) (records []v1.XDR) {
	o.Helper()
	await(o.T, o.ctx, fmt.Sprint("the records ", want), func() (map[string]int, bool) {
		var accounts []v1.Account
		if o.node.Read(o.ctx, &accounts, "accounts", "list") != nil || o.node.Read(o.ctx, &records, "xdrs", "list") != nil {
			return nil, false // the database is not back yet
		}
		got := map[string]int{}
		for _, x := range records {
			got[o.accounts[x.AccountID]+" "+x.Service+" "+x.Amount.String()]++
		}
		return got, maps.Equal(got, want) && !slices.ContainsFunc(accounts, func(a v1.Account) bool { return a.Reserved != 0 })
	})
	o.run("billing", "verify")
	return records
}

var nineRecords = map[string]int{
	"alice conferencing 0.30": 4, "alice incoming 0.20": 1, "alice outgoing 0.50": 2, "bob incoming 0.20": 1, "carol incoming 0.20": 1,
}

// Peter calls Alice. She turns the call into a conference, adds Bob and Carol by their numbers, and hangs up. The others talk on.
func TestAdHocConferenceHasNineRecords(t *testing.T) {
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	o := newAdHocOffice(t, ctx, startRun(t, ctx, "--country", "DE"))
	call := o.peterCallsAlice(o.node)
	o.run("calls", "conference", call, "--name", "Order 4711")
	o.addColleagues("alice", call)
	must(t, o.alice.Hangup(ctx))
	must(t, o.peter.HearsNone(ctx, 500*time.Millisecond, tone.Caller(1)))
	o.hearOneAnother(0, 2, 3)

	c := o.listed(3, 1)
	if c.RoomName != "Order 4711" || o.accounts[c.AccountID] != "alice" || c.Gone[0].Caller != "alice" || c.Gone[0].Cause != "hangup" {
		t.Errorf("the conference: %+v", c)
	}
	if list := o.run("conferences", "ad-hoc", "--account", "bob"); strings.Contains(list, c.ID) {
		t.Errorf("it is listed as Bob's:\n%s", list)
	}
	o.othersHangUp()
	left := c.Gone[0]
	for _, x := range o.charged(nineRecords) {
		if x.Service != "conferencing" {
			continue
		}
		isAlices := x.ID == left.ParticipantID
		if x.ConferenceID != c.ID || x.RoomName != c.RoomName || isAlices != (x.Caller == "alice") || !isAlices && !x.EndedAt.After(left.LeftAt) {
			t.Errorf("a conferencing record: %+v; Alice: %+v", x, left)
		}
	}
}

// The node with all calls is killed. The conference's owner is not the account of Peter's call.
func TestAdHocConferenceIsBilledThroughAFailover(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	c := startClusterWith(t, ctx, flags{"--country", "DE"}, []string{"a1", "a2", "a3"})
	o := newAdHocOffice(t, ctx, c.nodes["a1"])
	o.addAccount("sales", "Acme", "Standard", "10.00")
	o.addAccount("empty", "Acme", "Standard", "0.00")
	call := o.peterCallsAlice(o.node)
	if status, answer := postAPI(t, ctx, c.nodes["a2"], "/calls/"+call+"/conference", "", `{"owner":"empty"}`); status != http.StatusPaymentRequired {
		t.Errorf("an owner without funds, at another node: %d %s", status, answer)
	}
	mustPost(t, ctx, c.nodes["a2"], "/calls/"+call+"/conference", "", `{"owner":"sales"}`)
	o.listed(2, 0)
	o.addColleagues("sales", call)
	must(t, o.alice.Hangup(ctx))
	o.listed(3, 1)

	o.node = c.nodes["a2"]
	c.nodes["a1"].Kill9()
	killed := time.Now()
	live(t, ctx, o.node, "all calls have failed over", func(calls []v1.LiveCall) bool {
		return len(calls) == 7 && !slices.ContainsFunc(calls, func(c v1.LiveCall) bool { return c.ConferenceID == "" })
	})
	o.hearOneAnother(0, 2, 3)
	o.listed(3, 1)
	if payer := o.accounts[o.liveCall("in", alicesNumber).AccountID]; payer != "alice" {
		t.Errorf("Peter's call now belongs to %s", payer)
	}
	o.othersHangUp()
	must(t, c.nodes["a1"].Restart(ctx))
	must(t, c.nodes["a1"].WaitReady(ctx))
	for _, x := range o.charged(map[string]int{
		"sales conferencing 0.30": 4, "sales outgoing 0.50": 2, "alice incoming 0.20": 1, "bob incoming 0.20": 1, "carol incoming 0.20": 1,
	}) {
		if x.Provisional || x.Caller != "alice" && !x.EndedAt.After(killed) {
			t.Errorf("a record ends with the node: %+v", x)
		}
	}
}

// All phones are at an edge, which is killed.
func TestAdHocConferenceOutlivesItsEdge(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 4*time.Minute)
	c := startClusterWith(t, ctx, flags{"--country", "DE"}, []string{"inside1", "edge1", "edge2"})
	o := newAdHocOffice(t, ctx, c.nodes["edge1"])
	call := o.peterCallsAlice(o.node)
	o.node = c.nodes["inside1"]
	o.addColleagues("alice", call)
	must(t, o.alice.Hangup(ctx))
	o.listed(3, 1)

	c.nodes["edge1"].Kill9()
	inConference(t, ctx, o.node, 7)
	o.hearOneAnother(0, 2, 3)
	o.othersHangUp()
	await(t, ctx, "nine records", func() (records []v1.XDR, ok bool) {
		must(t, o.node.Read(ctx, &records, "xdrs", "list"))
		return records, len(records) == 9
	})
	must(t, c.nodes["edge1"].StartAgain()) // its leases stay reserved until it is back
	o.charged(nineRecords)
}

// The recording of the two parties is complete, and does not wait for a node to continue it.
func TestAdHocConferenceOfARecordedCall(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	o := newAdHocOffice(t, ctx, startRun(t, ctx, "--country", "DE"))
	call := o.peterCallsAlice(o.node)
	mustPost(t, ctx, o.node, "/calls/"+call+"/record", "", `{"on":true}`)
	o.run("calls", "conference", call, "--name", "Order 4711")
	await(t, ctx, "the call's recording has ended, and the conference's runs", func() (list []v1.Recording, _ bool) {
		must(t, o.node.Read(ctx, &list, "recordings", "list"))
		reasons := map[string]string{}
		for _, r := range list {
			reasons[r.RoomName] = r.Reason
		}
		return list, maps.Equal(reasons, map[string]string{alicesNumber: "ended", "Order 4711": ""})
	})
}

func TestAdHocConferenceIsBilledWithoutTheDatabase(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	dsn := postgres.Start(t)
	proxy := postgres.NewProxy(t, dsn)
	out, err := exec.CommandContext(ctx, node.Program(t), "init", "--store", dsn).Output()
	must(t, err)
	n := node.Start(t, node.Options{Command: []string{"run"}, Flags: []string{"--store", proxy.DSN(), "--node", "m1", "--country", "DE"},
		Token: regexp.MustCompile(`cv_\w+`).FindString(string(out))})
	must(t, n.WaitReady(ctx))
	provisionNode(t, ctx, n)
	o := newAdHocOffice(t, ctx, n)
	o.run("accounts", "edit", "bob", "--ad-hoc-conferences=false")
	changed := time.Now()
	must(t, n.AwaitMetric(ctx, "conclave_copy_age_seconds", nil, func(age float64) bool { return age+1 < time.Since(changed).Seconds() }))
	proxy.Cut()

	call := o.peterCallsAlice(n)
	o.refused(call, `{"owner":"bob"}`, http.StatusConflict, "turned ad-hoc conferences off")
	o.addColleagues("alice", call)
	must(t, o.alice.Hangup(ctx))
	o.listed(3, 0)
	o.othersHangUp()
	proxy.Heal()
	o.charged(nineRecords)
}

func (o *adHocOffice) refused(call, body string, status int, why string) {
	o.Helper()
	if got, answer := postAPI(o.T, o.ctx, o.node, "/calls/"+call+"/conference", "", body); got != status || !strings.Contains(answer, why) {
		o.Errorf("%s: %d %s; want %d and %q", body, got, answer, status, why)
	}
}

// Refused requests leave the call as it is. Then the customer appoints an owner whose tariff has no rates, and chooses prompts.
func TestAdHocConferenceOptions(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	o := newAdHocOffice(t, ctx, startRun(t, ctx, "--country", "DE"))
	o.run("tariffs", "add", "Flat", "--currency", "USD")
	o.run("customers", "add", "Other")
	o.addAccount("flat", "Acme", "Flat", "0.00")
	o.addAccount("poor", "Acme", "Standard", "0.59")
	o.addAccount("stranger", "Other", "Standard", "10.00")
	call := o.peterCallsAlice(o.node)
	const welcome, join, leave, music = 4, 5, 6, 7
	for name, file := range map[string]string{
		"custom-hello": auFile(t, welcome), "custom-in": auFile(t, join), "custom-out": auFile(t, leave), "music-tone": g729File(t, music),
	} {
		o.run("prompts", "upload", name, file, "--customer", "Acme")
	}

	o.run("accounts", "edit", "alice", "--ad-hoc-conferences=false")
	o.refused(call, "", http.StatusConflict, "turned ad-hoc conferences off")
	o.refused(call, `{"owner":"poor"}`, http.StatusPaymentRequired, "funds")
	o.refused(call, `{"owner":"stranger"}`, http.StatusUnprocessableEntity, "an account of the call's customer")
	o.refused(call, `{"owner":"flat","prompts":{"join":"custom-none"}}`, http.StatusUnprocessableEntity, "has none of this name")
	o.refused(call, `{"owner":"flat","prompts":{"join":"music-tone"}}`, http.StatusUnprocessableEntity, "custom-NAME")
	talk(t, ctx, o.peter, 0, o.alice, 1)

	var token v1.TokenSecret
	must(t, o.node.Read(ctx, &token, "tokens", "add", "desk", "--role", "account", "--account", "alice"))
	desk, err := client.New(o.node.API(), token.Secret)
	must(t, err)
	if err := client.Send(ctx, desk, http.MethodPost, "/calls/"+call+"/conference", v1.NewAdHocConference{Owner: "flat"}, nil); err == nil {
		t.Error("an account has appointed another one")
	}
	must(t, o.node.Read(ctx, &token, "tokens", "add", "switchboard", "--role", "customer", "--customer", "Acme"))
	customer, err := client.New(o.node.API(), token.Secret)
	must(t, err)
	want := v1.NewAdHocConference{Owner: "stranger"}
	if err := client.Send(ctx, customer, http.MethodPost, "/calls/"+call+"/conference", want, nil); err == nil {
		t.Error("a customer has appointed another customer's account")
	}
	want.Owner, want.Prompts = "flat", v1.AdHocPrompts{Welcome: "custom-hello", Join: "custom-in", Leave: "custom-out", Music: "music-tone"}
	must(t, client.Send(ctx, customer, http.MethodPost, "/calls/"+call+"/conference", want, nil))
	o.listed(2, 0)
	o.refused(call, `{"name":"Another"}`, http.StatusConflict, "cannot be changed")
	err = client.Send(ctx, desk, http.MethodPost, "/accounts/alice/calls", v1.NewCall{To: v1.Target{User: "bob"}, Join: call}, nil)
	if err == nil || !strings.Contains(err.Error(), "another account owns") {
		t.Errorf("an account's call at the cost of another: %v", err)
	}
	if page, err := client.Get[v1.Page[v1.AdHocConference]](ctx, desk, "/ad-hoc-conferences", nil); err != nil || len(page.Items) > 0 {
		t.Errorf("an account's list has another's conference: %+v, %v", page, err)
	}
	o.addColleagues("alice", call)
	mustPost(t, ctx, o.node, "/calls/"+call+"/hold", "", `{"on":true}`)
	must(t, o.alice.Hears(ctx, tone.Caller(music), 500*time.Millisecond))
	must(t, o.alice.Hangup(ctx))
	for _, nth := range []int{welcome, join, leave} {
		await(t, ctx, fmt.Sprint("Peter hears the prompt with tone ", nth), func() (error, bool) {
			heard, err := o.peter.Heard()
			return err, err == nil && has(heard, nth)
		})
	}
	o.othersHangUp()
	o.charged(map[string]int{
		"flat conferencing 0.00": 4, "flat outgoing 0.00": 2, "alice incoming 0.20": 1, "bob incoming 0.20": 1, "carol incoming 0.20": 1,
	})
}

// The callee's account pays for a call between colleagues. The conference belongs to the one who opens it, and ends with its funds.
func TestAdHocConferenceOfTheCallerRunsOutOfFunds(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	o := newAdHocOffice(t, ctx, startRun(t, ctx, "--country", "DE"))
	o.run("tariffs", "set-rate", "Standard", "60.00", "--first", "5", "--next", "5")
	o.run("accounts", "top-up", "alice", "30.00", "--reason", "twenty seconds for two")
	must(t, o.alice.Call(ctx, "bob", o.node.SIP()))
	talk(t, ctx, o.alice, 1, o.bob, 2)
	o.run("calls", "conference", o.liveCall("in", "bob").ID)
	o.listed(2, 0)
	closedByNode(t, ctx, o.alice)
	closedByNode(t, ctx, o.bob)
	o.charged(map[string]int{"alice conferencing 20.00": 2, "bob incoming 0.20": 1})
}

// Alice hangs up while the colleague whom she has added still rings.
func TestAdHocConferenceWaitsForARingingCall(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	o := newAdHocOffice(t, ctx, startRun(t, ctx, "--country", "DE"))
	addUser(t, ctx, o.node, "dave", "bob")
	dave := deskPhone(t, ctx, 4, "dave", o.node.SIP(), baresip.Options{})
	addAndLeave := func() {
		mustPost(t, ctx, o.node, "/accounts/alice/calls", "", `{"to":{"user":"dave"},"join":"`+o.peterCallsAlice(o.node)+`"}`)
		if call, err := dave.Await(ctx, baresip.Incoming); err != nil || !strings.HasPrefix(call.Peer, "sip:alice@") {
			t.Fatalf("Dave is shown %q, %v", call.Peer, err)
		}
		o.listed(2, 0)
		must(t, o.alice.Hangup(ctx))
		_, err := o.alice.Closed(ctx)
		must(t, err)
		o.listed(1, 1)
	}

	t.Log("Dave answers")
	addAndLeave()
	must(t, dave.Accept(ctx))
	talk(t, ctx, o.peter, 0, dave, 4)
	must(t, dave.Hangup(ctx))
	_, err := dave.Closed(ctx)
	must(t, err)
	closedByNode(t, ctx, o.peter)
	noCalls(t, ctx, o.node)

	t.Log("Dave declines")
	addAndLeave()
	must(t, dave.Hangup(ctx))
	_, err = dave.Closed(ctx)
	must(t, err)
	closedByNode(t, ctx, o.peter)
	noCalls(t, ctx, o.node)

	t.Log("Peter gives up")
	addAndLeave()
	must(t, o.peter.Hangup(ctx))
	noCalls(t, within(t, 30*time.Second), o.node) // a phone rings for 45 s
	received(t, ctx, dave, "CANCEL")
}

// A party is added without a request for the conference, by an account that is not the call's.
func TestAdHocConferenceBeginsWithItsFirstInvitee(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	o := newAdHocOffice(t, ctx, startRun(t, ctx, "--country", "DE"))
	must(t, o.alice.Call(ctx, "bob", o.node.SIP()))
	talk(t, ctx, o.alice, 1, o.bob, 2)
	call := o.liveCall("in", "bob").ID
	for _, to := range []string{`{"number":"+33123456789"}`, `{"user":"nobody"}`} {
		if status, answer := postAPI(t, ctx, o.node, "/accounts/alice/calls", "", `{"to":`+to+`,"join":"`+call+`"}`); status < 400 {
			t.Errorf("%s: %d %s", to, status, answer)
		}
	}
	mustPost(t, ctx, o.node, "/calls/"+call+"/conference", "", `{"name":"The refusals have opened none"}`)
	mustPost(t, ctx, o.node, "/accounts/alice/calls", "", `{"to":{"user":"carol"},"join":"`+call+`"}`)
	o.hearOneAnother(1, 2, 3)
	if owner := o.accounts[o.listed(3, 0).AccountID]; owner != "alice" {
		t.Errorf("the owner is %s", owner)
	}
}

// Nothing but a command could end the hold of a command.
func TestTransferEndsACommandedHold(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	o := newAdHocOffice(t, ctx, startRun(t, ctx, "--country", "DE"))
	o.peterCallsAlice(o.node)
	call := o.liveCall("in", alicesNumber).ID
	mustPost(t, ctx, o.node, "/calls/"+call+"/hold", "", `{"on":true}`)
	mustPost(t, ctx, o.node, "/calls/"+call+"/transfer", "", `{"user":"carol"}`)
	talk(t, ctx, o.peter, 0, o.carol, 3)
	mustPost(t, ctx, o.node, "/calls/"+call+"/hold", "", `{"on":true}`)
	mustPost(t, ctx, o.node, "/calls/"+call+"/transfer", "", `{"number":"+`+bobsNumber+`"}`)
	talk(t, ctx, o.peter, 0, o.bob, 2)
}

func promptTone(nth int) []int16 {
	return tone.Sine(8000, tone.Caller(nth), -18, 1500*time.Millisecond).Samples
}

func writePrompt(t *testing.T, name string, content []byte) string {
	path := filepath.Join(t.TempDir(), name)
	must(t, os.WriteFile(path, content, 0o600))
	return path
}

func auFile(t *testing.T, nth int) string {
	const headerSize, linear16 = 24, 3
	pcm := promptTone(nth)
	file, err := binary.Append([]byte(".snd"), binary.BigEndian, []uint32{headerSize, uint32(2 * len(pcm)), linear16, 8000, 1})
	must(t, err)
	file, err = binary.Append(file, binary.BigEndian, pcm)
	must(t, err)
	return writePrompt(t, "prompt.au", file)
}

func g729File(t *testing.T, nth int) string {
	library, err := g729.Open()
	must(t, err)
	encoder, err := library.NewEncoder(false)
	must(t, err)
	defer encoder.Close()
	var file []byte
	for frame := range slices.Chunk(promptTone(nth), 80) {
		octets := make([]byte, 20)
		n, err := encoder.Encode(octets, frame)
		must(t, err)
		file = append(file, octets[:n]...)
	}
	return writePrompt(t, "prompt.g729", file)
}
