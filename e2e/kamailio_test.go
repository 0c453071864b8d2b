package e2e

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/kamailio"
	"github.com/conclave-voice/conclave/testenv/linphone"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/selfsigned"
	"github.com/conclave-voice/conclave/testenv/tone"
)

const carrierDomain = "carrier.example"

// secureTrunk is Kamailio as a carrier, with what a node needs to use it.
type secureTrunk struct {
	*kamailio.Carrier
	t         *testing.T
	nodeFlags flags // for the certificate that the carrier accepts
	password  string
}

// startSecureTrunk starts a carrier whose subscribers have these phones, by number.
func startSecureTrunk(t *testing.T, phones map[string][]*baresip.Phone) *secureTrunk {
	dir := t.TempDir()
	cert, key, password := filepath.Join(dir, "crt"), filepath.Join(dir, "key"), filepath.Join(dir, "password")
	selfsigned.WriteFor(t, cert, key, time.Now().AddDate(1, 0, 0), "conclave.example")
	c := kamailio.Config{Domain: carrierDomain, User: "c1234", Login: "login7", Password: "secret", Account: "42", CustomerCA: cert,
		Numbers: map[string][]string{}, Announcement: tone.Caller(2)}
	must(t, os.WriteFile(password, []byte(c.Password), 0o600))
	for number, list := range phones {
		for _, p := range list {
			c.Numbers[number] = append(c.Numbers[number], "sip:"+p.Name()+"@"+p.Address())
		}
	}
	return &secureTrunk{kamailio.Start(t, c), t, flags{"--sip-tls-cert", cert, "--sip-tls-key", key}, password}
}

// set makes it the carrier "Secure". Later flags override earlier ones.
func (k *secureTrunk) set(ctx context.Context, n *node.Node, more ...string) {
	k.t.Helper()
	command(k.t, ctx, n, append([]string{"carriers", "set", "Secure", carrierDomain, "--proxy", k.Trunk, "--transport", "tls",
		"--tls-name", carrierDomain, "--tls-ca-file", k.Certificate, "--username", "c1234", "--login", "login7",
		"--password-file", k.password, "--header", "X-Account: 42"}, more...)...)
}

// use registers at the carrier, and routes an account's calls to Germany through it.
func (k *secureTrunk) use(ctx context.Context, n *node.Node, account string) {
	k.t.Helper()
	k.set(ctx, n, "--register")
	command(k.t, ctx, n, "routes", "add", "Secure", "--number", "49")
	command(k.t, ctx, n, "accounts", "edit", account, "--calls-to", "49")
	command(k.t, ctx, n, "tariffs", "set-rate", "Standard", "0.05", "--service", "outgoing", "--first", "60", "--next", "60")
	await(k.t, ctx, "the node has registered", func() (c v1.Carrier, ok bool) {
		must(k.t, n.Read(ctx, &c, "carriers", "show", "Secure"))
		return c, c.State.Registered
	})
}

// A registered trunk with TLS and SRTP brings calls in. Call rules see the called number, and not the registered user.
func TestKamailioBringsCallsIn(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	const ours = "+498912345600"
	k := startSecureTrunk(t, nil)
	n := startRunWith(t, ctx, node.Options{TLS: true, Flags: k.nodeFlags})
	k.use(ctx, n, "conf1234")
	addUser(t, ctx, n, "ann", "conf1234")
	command(t, ctx, n, "numbers", "add", ours, "--forward", "sip:ann@conclave", "--account", "conf1234")
	ann, caller := deskPhone(t, ctx, 1, "ann", n.SIP(), baresip.Options{}), phone(t, 0, baresip.Options{})
	must(t, caller.Dial(ctx, ours, k.Subscribers))
	picksUp(t, ctx, caller, 1, ann)
	command(t, ctx, n, "rules", "add", "refuse", "--position", "1", "--called", ours)
	if err := caller.Call(ctx, ours, k.Subscribers); err == nil || !strings.Contains(err.Error(), "403") {
		t.Errorf("a call that a rule refuses: %v", err)
	}
}

// A phone's outside call forks at the carrier. One branch plays an announcement as early media, and the other answers.
func TestKamailioForksACallOut(t *testing.T) {
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	const forked, ours = "+493012345678", "+498912345600"
	announcement := baresip.Start(t, baresip.Options{Name: "announcement", EarlyMedia: true})
	callee := baresip.Start(t, baresip.Options{Name: forked, Tone: tone.Caller(1)})
	k := startSecureTrunk(t, map[string][]*baresip.Phone{forked: {announcement, callee}})
	n := startRunWith(t, ctx, node.Options{TLS: true, Flags: k.nodeFlags})
	k.use(ctx, n, "conf1234")
	addUser(t, ctx, n, "ann", "conf1234")
	command(t, ctx, n, "numbers", "add", ours, "--forward", "sip:ann@conclave", "--account", "conf1234")
	command(t, ctx, n, "accounts", "edit", "conf1234", "--calls-from", ours)
	ann := deskPhone(t, ctx, 0, "ann", n.SIP(), baresip.Options{})

	must(t, ann.Dial(ctx, forked, n.SIP()))
	if call, err := callee.Await(ctx, baresip.Incoming); err != nil || call.Peer != "sip:"+ours+"@"+carrierDomain {
		t.Fatalf("the callee is shown %q, %v", call.Peer, err)
	}
	must(t, ann.Hears(ctx, tone.Caller(2), 500*time.Millisecond))
	must(t, callee.Accept(ctx))
	must(t, ann.Answered(ctx))
	talk(t, ctx, ann, 0, callee, 1)
	must(t, ann.HearsNone(ctx, 500*time.Millisecond, tone.Caller(2)))
	_, err := announcement.Closed(ctx)
	must(t, err)
	if heard, err := announcement.Heard(); err != nil || has(heard, 0) {
		t.Errorf("the branch that did not answer has heard the caller, or %v", err)
	}
	must(t, callee.Hangup(ctx))
	for _, p := range []*baresip.Phone{callee, ann} {
		_, err := p.Closed(ctx)
		must(t, err)
	}
}

// Each wrong setting fails a call with its cause, and nothing is tried without encryption.
func TestKamailioRefusesWrongSettings(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	k := startSecureTrunk(t, nil)
	n, stranger := startRunWith(t, ctx, node.Options{TLS: true, Flags: k.nodeFlags}), startNode(t, ctx)
	for _, c := range []struct {
		node  *node.Node
		flags []string
		want  string
	}{
		{n, nil, "404 Not Found"}, // all is right but the number
		{n, []string{"--tls-ca-file", ""}, "unknown authority"},
		{n, []string{"--tls-name", "other.example"}, `is for "carrier.example", and not for other.example`},
		{n, []string{"--srtp", "off"}, "488 SRTP Required"},
		{n, []string{"--from-domain", ""}, "403 Wrong From Domain"},
		{n, []string{"--identity-header", "none"}, "403 Wrong Account Or No Identity"},
		{stranger, nil, "asks for a client certificate"},
	} {
		k.set(ctx, c.node, append([]string{"--from-domain", carrierDomain}, c.flags...)...)
		out := command(t, ctx, c.node, "carriers", "test", "+493012345678", "--carrier", "Secure", "--from", "+498912345600")
		if !strings.Contains(out, c.want) {
			t.Errorf("with %v: %s", c.flags, out)
		}
	}
	if log := k.Log(); strings.Contains(log, "over udp from sip:+") {
		t.Errorf("a call was not encrypted:\n%s", log)
	}
}

// Linphone is called through the trunk and calls out through it, with SRTP on its own leg too.
func TestKamailioWithLinphone(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	const theirs, ours = "+493012345678", "+498912345600"
	subscriber := baresip.Start(t, baresip.Options{Name: theirs, Tone: tone.Caller(1), Answers: true})
	k := startSecureTrunk(t, map[string][]*baresip.Phone{theirs: {subscriber}})
	n := startRunWith(t, ctx, node.Options{TLS: true, Flags: k.nodeFlags})
	k.use(ctx, n, "conf1234")
	addUser(t, ctx, n, "bob", "conf1234")
	command(t, ctx, n, "numbers", "add", ours, "--forward", "sip:bob@conclave", "--account", "conf1234")
	command(t, ctx, n, "accounts", "edit", "conf1234", "--calls-from", ours)
	bob := linphone.Start(t, linphone.Options{Name: "bob", Tone: tone.Caller(0), Encryption: "srtp",
		Registrar: n.SIPTLS() + ";transport=tls", Password: userPassword})
	hasPhones(t, ctx, n, "bob", 1)
	converse := func() {
		t.Helper()
		must(t, bob.Hears(ctx, tone.Caller(1), time.Second))
		must(t, subscriber.Hears(ctx, tone.Caller(0), time.Second))
		must(t, subscriber.Hangup(ctx))
		must(t, bob.Closed(ctx))
	}
	must(t, bob.Answer(ctx, func() error { return subscriber.Dial(ctx, ours, k.Subscribers) }))
	converse()
	must(t, bob.Call(ctx, theirs, "127.0.0.1"))
	converse()
}

// The node that has placed a call over TLS is killed. Another verifies the carrier's certificate, and continues the call with SRTP.
func TestKamailioCallsSurviveTheirNode(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	node.Several(t)
	ctx := within(t, 4*time.Minute)
	first := baresip.Start(t, baresip.Options{Name: "+493012345671", Tone: tone.Caller(0), Answers: true})
	second := baresip.Start(t, baresip.Options{Name: "+493012345672", Tone: tone.Caller(1), Answers: true})
	k := startSecureTrunk(t, map[string][]*baresip.Phone{first.Name(): {first}, second.Name(): {second}})
	c := startClusterWith(t, ctx, k.nodeFlags, []string{"a1", "a2", "a3"})
	n := c.nodes["a1"]
	k.use(ctx, n, "acme-1")
	command(t, ctx, n, "accounts", "edit", "acme-1", "--calls-from", operatorNumber)
	command(t, ctx, n, "calls", "connect", first.Name(), second.Name(), "--account", "acme-1")
	talk(t, ctx, first, 0, second, 1)
	before := strings.Count(k.Log(), "request INVITE")
	n.Kill9()
	await(t, ctx, "another node has sent a re-INVITE", func() (string, bool) {
		log := k.Log()
		return log, strings.Count(log, "request INVITE") > before
	})
	listensOn(t, ctx, first, 2*time.Second)
	talk(t, ctx, first, 0, second, 1)
	must(t, second.Hangup(ctx))
	closedByNode(t, ctx, first)
	for line := range strings.Lines(k.Log()) {
		if strings.Contains(line, "request INVITE") && !strings.Contains(line, "over tls") {
			t.Errorf("not encrypted: %s", line)
		}
	}
}
