package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/process"
)

// The applications of testdata/clients.mjs run with each of jambonz's libraries, and every payload must fit its published schema.
// Calls and requests arrive at one node, and the phone bob is registered at another.
func TestSDKClients(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 10*time.Minute)
	dir := installNPM(t, ctx, "@jambonz/sdk@0.10.1", "@jambonz/node-client@0.4.11", "@jambonz/node-client-ws@0.2.13",
		"@jambonz/schema@0.4.15", "express@5.3.0", "ajv@8.21.0")
	cluster := startClusterWith(t, ctx, localAppFlags(t), []string{"a1", "a2", "a3"})
	c := clients{ctx: ctx, node: cluster.nodes["a1"], port: loopback.Ports(t, 2)}
	c.start(t, dir)
	c.caller, c.carrier, c.bob = startAgent(t, ctx), startAgent(t, ctx), startAgent(t, ctx)
	routeTo(t, ctx, c.node, "acme-1", "4989", c.carrier.sip.Addrs()[0].Addr.String())
	addUser(t, ctx, c.node, "bob", "acme-1")
	registration := c.bob.sip.Registration(signaling.DialRequest{Target: "sip:" + cluster.nodes["a2"].SIP(),
		Credentials: &signaling.Credentials{Username: "bob", Password: userPassword}})
	await(t, ctx, "bob registers", func() (error, bool) { _, err := registration.Renew(ctx); return err, err == nil })
	hasPhones(t, ctx, c.node, "bob", 1)

	for _, c.library = range []string{"sdk", "sdk-ws", "node-client", "node-client-ws"} {
		parts := map[string]func(clients){
			"tour": clients.tour, "decline": clients.decline, "rooms": clients.rooms, "split": clients.split, "hooks": clients.hooks,
		}
		if c.library == "node-client" {
			parts["applications"] = clients.manageApplications
		}
		if !strings.HasSuffix(c.library, "-ws") {
			parts["REST"] = clients.placeCalls
		}
		for name, part := range parts {
			passed := t.Run(c.library+"/"+name, func(t *testing.T) {
				c.T, c.ctx = t, within(t, 30*time.Second)
				part(c)
				noCalls(t, c.ctx, c.node)
			})
			if !passed { // its calls would disturb the next part
				for _, call := range live(t, ctx, c.node, "calls are listed", func([]v1.LiveCall) bool { return true }) {
					postAPI(t, ctx, c.node, "/calls/"+call.ID+"/end", call.ID, "{}")
				}
			}
		}
	}
	c.T, c.ctx = t, ctx
	for _, p := range c.seen() {
		if p.Violations != "" {
			t.Errorf("%s, %s: %s in %v", p.Library, p.Hook, p.Violations, p.Data)
		}
	}
	cluster.balanced()
}

func (c clients) tour() {
	call := c.caller.dial(c, c.number("tour"), signaling.Header{Name: "X-Ticket", Value: "7"})
	first := c.awaitHook("session-new", `"X-Ticket":"7"`, `"to":"+49`, `"originating_sip_ip":"127.`, `"call_id":"`+call.CallID())
	id := first["call_sid"].(string)
	played := c.awaitHook("play", id, `"playback_last_offset_pos":"24000"`, `"customerData":{"language":"en"}`)
	if took := played["playback_milliseconds"].(float64); took < 250 {
		c.Errorf("the last half second of the file took %v ms", took)
	}
	await(c.T, c.ctx, "the gather has a digit", func() (any, bool) { // a digit that comes too early is dropped
		must(c.T, call.SendKey(c.ctx, '5'))
		return nil, c.find("gather", id, `"digits":"5"`, `"verb_id":"menu"`) != nil
	})

	refused := c.carrier.rung(c)
	ticket, asserted := refused.Header("X-Ticket"), fmt.Sprint(refused.Header("P-Asserted-Identity"))
	if !slices.Equal(ticket, []string{"7"}) || strings.Contains(asserted, "15550100") {
		c.Errorf("the carrier gets X-Ticket %v and P-Asserted-Identity %s", ticket, asserted)
	}
	c.awaitHook("call-status", id, `"call_status":"ringing"`, `"sip_status":180`, `"to":"+49891234480"`, `"call_id":"`+refused.CallID())
	must(c.T, refused.Reject(signaling.Rejection{Status: 480, Reason: "Not Now"}))
	c.awaitHook("call-status", id, `"call_status":"failed"`, `"sip_status":480`, `"sip_reason":"Not Now"`)
	c.awaitHook("dial.refused", id, `"dial_call_status":"failed"`, `"dial_sip_status":480`)

	invite := c.bob.rung(c)
	c.awaitHook("call-status", id, `"call_status":"ringing"`, `"to":"bob"`, `"call_id":"`+invite.CallID())
	bob := c.bob.answer(c, invite)
	c.awaitHook("call-status", id, `"call_status":"in-progress"`, `"to":"bob"`)
	must(c.T, bob.SendKey(c.ctx, '*'))
	must(c.T, bob.SendKey(c.ctx, '9'))
	c.awaitHook("dial-dtmf", `"dtmf":"*9"`, `"parent_call_sid":"`+id)
	must(c.T, bob.Hangup(c.ctx, signaling.Reason{}))
	c.awaitHook("dial.talked", id, `"dial_call_status":"completed"`)
	c.bob.got(c, "INVITE", invite.CallID(), "X-Ticket: 7")
	c.caller.got(c, "BYE", call.CallID(), "X-Outcome: solved")
	c.awaitHook("call-status", `"call_sid":"`+id, `"call_status":"completed"`)
}

func (c clients) decline() {
	number := c.number("decline")
	if _, err := c.caller.try(c, number); err == nil {
		c.Fatal("the call is answered")
	}
	c.caller.got(c, "SIP/2.0 480 Gone Fishing", number, "Retry-After: 60")
	c.awaitHook("call-status", number, `"call_status":"failed"`, `"sip_status":480`)
}

// rooms has the remaining hooks send their payloads.
func (c clients) rooms() {
	call := c.caller.dial(c, c.number("rooms"))
	id := c.awaitHook("conference-status", call.CallID(), `"event":"join"`)["call_sid"].(string)
	if status, answer := postAPI(c.T, c.ctx, c.node, "/calls/"+id+"/leave", id, "{}"); status >= 300 {
		c.Fatalf("leave: %d %s", status, answer)
	}
	c.caller.got(c, "REFER", call.CallID(), "X-Ticket: 8")
	const hooks = "dequeue enqueue-wait enqueue listen conference-wait conference sip-refer-event sip-refer session-redirect"
	for hook := range strings.FieldsSeq(hooks) {
		c.awaitHook(hook, id)
	}
	c.caller.got(c, "BYE", call.CallID())
}

// split gives both parties of a dial verbs of their own.
func (c clients) split() {
	call := c.caller.dial(c, c.number("bridge"))
	id := c.awaitHook("session-new", call.CallID())["call_sid"].(string)
	bob := c.bob.answer(c, c.bob.rung(c))
	c.awaitHook("call-status", id, `"call_status":"in-progress"`, `"to":"bob"`)
	hook := "/" + c.library + "/session-redirect"
	if strings.HasSuffix(c.library, "-ws") {
		hook = "/session-redirect"
	}
	c.rest("calls.update", id, object{"call_hook": hook + ".caller", "child_call_hook": hook + ".callee"})
	c.awaitHook("session-redirect.callee", `"parent_call_sid":"`+id)
	c.bob.got(c, "BYE", bob.CallID(), "X-Party: callee")
	c.caller.got(c, "BYE", call.CallID(), "X-Party: caller")
}

// hooks has the callee hold the call, and then transfer it.
func (c clients) hooks() {
	call := c.caller.dial(c, c.number("hooks"))
	id := c.awaitHook("session-new", call.CallID())["call_sid"].(string)
	c.awaitHook("sip-request", id, `"result":"success"`)
	bob := c.bob.answer(c, c.bob.rung(c))
	c.awaitHook("call-status", id, `"call_status":"in-progress"`, `"to":"bob"`)
	_, err := bob.Reinvite(c.ctx, append(bytes.Replace(c.bob.sdp, []byte("o=- 1 1"), []byte("o=- 1 2"), 1), "a=sendonly\r\n"...))
	must(c.T, err)
	c.awaitHook("dial-hold", id, `"from":"bob"`)
	c.refer(bob, id)
	c.caller.got(c, "BYE", call.CallID())
}

// refer sends a REFER, and waits until the referHook has got it. Its response ends the call id.
func (c clients) refer(from *signaling.Dialog, id string) {
	c.Helper()
	_, err := from.Refer(c.ctx, signaling.Contact{URI: "sip:103@" + c.node.SIP()})
	must(c.T, err)
	c.awaitHook("dial-refer", id, `"refer_to_user":"103"`)
}

func (c clients) manageApplications() {
	id := c.rest("applications.create", object{"name": "Added", "call_hook": object{"url": c.url("http", c.library+"/wait")}}).(string)
	if added := fmt.Sprint(c.rest("applications.retrieve", id)); !strings.Contains(fmt.Sprint(c.rest("applications.list")), added) ||
		!strings.Contains(added, "name:Added") {
		c.Errorf("the application is %s, or is not listed", added)
	}
	c.rest("applications.delete", id)
	if list := fmt.Sprint(c.rest("applications.list")); strings.Contains(list, id) {
		c.Errorf("it is still listed: %s", list)
	}
}

// placeCalls uses the REST client. Its calls name no application, and so have the dialect of the account's oldest one.
func (c clients) placeCalls() {
	from, hooks := c.number("wait"), c.url("http", c.library)
	create := func(to, more object) string {
		more["from"], more["to"], more["call_hook"], more["call_status_hook"] = from, to, hooks+"/wait", hooks+"/call-status"
		return c.rest("calls.create", more).(string)
	}
	id := create(object{"type": "user", "name": "bob"}, object{})
	invite := c.bob.rung(c)
	c.awaitHook("call-status", id, `"call_status":"ringing"`)
	if list := fmt.Sprint(c.rest("calls.list")); !strings.Contains(list, id) || !strings.Contains(list, "call_status:ringing") {
		c.Errorf("the list of calls is %s", list)
	}
	must(c.T, invite.Reject(signaling.Rejection{Status: 603}))
	c.awaitHook("call-status", id, `"call_status":"failed"`)
	var statuses []string
	for _, p := range c.seen() {
		if p.Data["call_sid"] == id {
			statuses = append(statuses, fmt.Sprint(p.Data["call_status"], " ", p.Data["sip_status"]))
		}
	}
	if want := []string{"trying 100", "ringing 180", "failed 603"}; !slices.Equal(statuses, want) {
		c.Errorf("the statuses are %q, want %q", statuses, want)
	}

	outside := object{"type": "phone", "number": "+49891234200"}
	id = create(outside, object{"timeLimit": 1, "callerName": "Help Desk", "headers": object{"X-Ticket": "9"}})
	call := c.carrier.answer(c, c.carrier.rung(c))
	c.carrier.got(c, "INVITE", call.CallID(), `From: "Help Desk"`, "X-Ticket: 9")
	c.awaitHook("session-new", id, `"defaults":`, `"to":"+49891234200"`, `"call_id":"`+call.CallID())
	c.carrier.got(c, "BYE", call.CallID())
	c.awaitHook("call-status", id, `"call_status":"completed"`)

	id = create(outside, object{"referHook": hooks + "/dial-refer"})
	call = c.carrier.answer(c, c.carrier.rung(c))
	c.awaitHook("session-new", id)
	c.refer(call, id)
	c.carrier.got(c, "BYE", call.CallID())

	id = create(outside, object{})
	c.carrier.answer(c, c.carrier.rung(c))
	c.awaitHook("call-status", id, `"call_status":"in-progress"`)
	c.rest("calls.update", id, object{"call_status": "completed", "call_status_hook": hooks + "/call-status.moved"})
	c.awaitHook("call-status.moved", id, `"call_status":"completed"`)
}

type object = map[string]any

// clients is testdata/clients.mjs with the parties of its calls, and the library under test.
type clients struct {
	*testing.T
	ctx                  context.Context
	node                 *node.Node
	port                 int
	library              string
	caller, carrier, bob *userAgent
}

func (c clients) start(t *testing.T, dir string) {
	var account v1.Account
	must(t, c.node.Read(c.ctx, &account, "accounts", "show", "acme-1"))
	source, err := os.ReadFile("testdata/clients.mjs")
	must(t, err)
	file, media := filepath.Join(dir, "clients.mjs"), startProgram(t, c.ctx, nil)
	must(t, os.WriteFile(file, source, 0o600))
	p := process.Start(t, process.Command{Name: "clients", Path: "node", Args: []string{file, fmt.Sprint(c.port)}, Env: []string{
		"API_URL=" + c.node.API() + "/api", "API_TOKEN=" + c.node.Token(), "ACCOUNT=" + account.ID,
		"SOUND_URL=" + media.http("/tone/5"), "AUDIO_URL=" + media.ws("/audio"),
	}})
	must(t, p.Poll(c.ctx, func() error { return listens(loopback.Address(c.port)) }))
}

func (c clients) url(scheme, path string) string {
	if strings.HasPrefix(path, "sdk-ws") {
		c.port++
	}
	return scheme + "://" + loopback.Address(c.port) + "/" + path
}

// number returns a new one that leads to an application in the jambonz dialect.
func (c clients) number(application string) string {
	number, path := fmt.Sprint("4930", time.Now().UnixMilli()%1e9), c.library+"/"+application
	flags := []string{"--url", c.url("http", path), "--status-url", c.url("http", c.library+"/call-status")}
	if strings.HasSuffix(c.library, "-ws") {
		flags = []string{"--url", c.url("ws", path)}
	}
	routeToApp(c.T, c.ctx, c.node, "acme-1", number, append(flags, "--dialect", "jambonz")...)
	return "+" + number
}

func (c clients) exchange(method, path string, request, response any) {
	c.Helper()
	var body io.Reader
	if request != nil {
		text, err := json.Marshal(request)
		must(c.T, err)
		body = bytes.NewReader(text)
	}
	req, err := http.NewRequestWithContext(context.WithoutCancel(c.ctx), method, c.url("http", path), body)
	must(c.T, err)
	req.Header.Set("Content-Type", "application/json")
	res, err := (&http.Client{Timeout: time.Minute}).Do(req)
	must(c.T, err)
	defer res.Body.Close()
	if text, err := io.ReadAll(res.Body); err != nil || json.Unmarshal(text, response) != nil {
		c.Fatalf("%v: %s %s %v", request, res.Status, text, err)
	}
}

// rest calls a method of the library's REST client.
func (c clients) rest(method string, args ...any) (result any) {
	c.Helper()
	request := object{"library": strings.TrimSuffix(c.library, "-ws"), "method": method, "args": append([]any{}, args...)}
	c.exchange(http.MethodPost, "rest", request, &result)
	return result
}

type seenPayload struct {
	Library, Hook, Violations string
	Data                      object
}

func (c clients) seen() (all []seenPayload) {
	c.exchange(http.MethodGet, "seen", nil, &all)
	return all
}

// find returns the first payload at a hook whose JSON has all the texts, or nil.
func (c clients) find(hook string, texts ...string) object {
	for _, p := range c.seen() {
		if text, _ := json.Marshal(p.Data); p.Library == c.library && p.Hook == hook && containsAll(string(text), texts) {
			return p.Data
		}
	}
	return nil
}

func containsAll(text string, parts []string) bool {
	return !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(text, part) })
}

// awaitHook waits for such a payload.
func (c clients) awaitHook(hook string, texts ...string) (data object) {
	c.Helper()
	await(c.T, c.ctx, fmt.Sprint(hook, " is told ", texts), func() ([]seenPayload, bool) {
		if data = c.find(hook, texts...); data != nil {
			return nil, true
		}
		all := c.seen()
		return all[max(0, len(all)-5):], false
	})
	return data
}

// userAgent is a SIP peer without audio. It rings until the test decides, and accepts each REFER.
type userAgent struct {
	sip     *signaling.Endpoint
	sdp     []byte
	ctx     context.Context
	invites chan *signaling.Invite

	mu       sync.Mutex
	received []string
}

func startAgent(t *testing.T, ctx context.Context) *userAgent {
	ctx, stop := context.WithCancel(ctx)
	a := &userAgent{ctx: ctx, invites: make(chan *signaling.Invite, 8)}
	a.sdp = fmt.Appendf(nil, "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio %d RTP/AVP 0\r\n",
		loopback.Ports(t, 2))
	var err error
	a.sip, err = signaling.Listen(signaling.Config{
		Listen: []signaling.ListenAddr{{Network: "udp", Addr: "127.0.0.1:0"}},
		Observe: func(sent bool, _ netip.AddrPort, raw []byte) {
			a.mu.Lock()
			defer a.mu.Unlock()
			if !sent {
				a.received = append(a.received, string(raw))
			}
		},
	}, a)
	must(t, err)
	var running sync.WaitGroup
	running.Go(func() { _ = a.sip.Run(ctx) })
	t.Cleanup(func() { stop(); running.Wait() })
	return a
}

func (a *userAgent) ServeInvite(ctx context.Context, in *signaling.Invite) {
	_ = in.Ringing()
	a.invites <- in
	<-ctx.Done()
}

func (a *userAgent) Offer([]byte) ([]byte, error) { return a.sdp, nil }
func (a *userAgent) LocalOffer() ([]byte, error)  { return a.sdp, nil }
func (*userAgent) RemoteAnswer([]byte) error      { return nil }
func (*userAgent) Info(string, []byte) int        { return 200 }
func (*userAgent) Ended(signaling.End)            {}

func (a *userAgent) Refer(to signaling.Contact) int {
	go func() { _ = to.NotifyStatus(a.ctx, 200) }() // a NOTIFY waits for the 202
	return 202
}

func (a *userAgent) try(c clients, number string, headers ...signaling.Header) (*signaling.Dialog, error) {
	r := signaling.DialRequest{
		Target: "sip:" + number + "@" + c.node.SIP(), From: signaling.Party{User: "+4940555123"}, Offer: a.sdp, Headers: headers,
	}
	call, _, err := a.sip.Dial(c.ctx, r, a)
	return call, err
}

func (a *userAgent) dial(c clients, number string, headers ...signaling.Header) *signaling.Dialog {
	c.Helper()
	call, err := a.try(c, number, headers...)
	must(c.T, err)
	return call
}

func (a *userAgent) rung(c clients) (in *signaling.Invite) {
	c.Helper()
	select {
	case in = <-a.invites:
	case <-c.ctx.Done():
		c.Fatal("no call comes")
	}
	return in
}

func (a *userAgent) answer(c clients, in *signaling.Invite) *signaling.Dialog {
	c.Helper()
	call, _, err := in.Accept(c.ctx, a.sdp, a)
	must(c.T, err)
	return call
}

// got waits for a message that begins with start, and has all the texts.
func (a *userAgent) got(c clients, start string, texts ...string) {
	c.Helper()
	await(c.T, c.ctx, fmt.Sprint(start, " comes with ", texts), func() ([]string, bool) {
		a.mu.Lock()
		defer a.mu.Unlock()
		matches := func(m string) bool { return strings.HasPrefix(m, start) && containsAll(m, texts) }
		return slices.Clone(a.received[max(0, len(a.received)-3):]), slices.ContainsFunc(a.received, matches)
	})
}
