package e2e

import (
	"context"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/postgres"
	"github.com/conclave-voice/conclave/testenv/released"
)

// readGuide directs a guide's commands to a node.
func readGuide(t *testing.T, name string, n *node.Node, replacements ...string) *walkthrough {
	r := readPage(t, "../docs/guides/"+name+".md", n.API(), replacements...)
	r.env = append(r.env, "CONCLAVE_TOKEN="+n.Token(), "TZ=UTC")
	return r
}

// Each guide continues the one before. Softphones play the carrier's gateway and the company's phone.
func TestGuidesToCarrierAndCompany(t *testing.T) {
	t.Parallel()
	program, data := node.Program(t), t.TempDir()
	ctx := within(t, 3*time.Minute)
	n := node.Start(t, node.Options{Command: []string{"run"}, DataDir: data, Token: initialize(t, ctx, program, "--data", data),
		Flags: []string{"--country", "DE", "--site", "munich", "--node", "m1"}})
	gateway := baresip.Start(t, baresip.Options{Name: "+49301234567", Local: "127.0.0.2", Tone: 440})
	must(t, n.WaitReady(ctx))
	addresses := []string{"198.51.100.10:5060", gateway.Address(), "198.51.100.10", "127.0.0.2",
		"192.0.2.10:5060", n.SIP(), "http://127.0.0.1:8080", n.API()}
	answer := func(p *baresip.Phone) error {
		if _, err := p.Await(ctx, baresip.Incoming); err != nil {
			return err
		}
		return p.Accept(ctx)
	}

	r := readGuide(t, "connect-a-carrier", n, addresses...)
	r.session("rules add")
	must(t, gateway.Call(ctx, "+4989123456", n.SIP()))
	must(t, gateway.Hangup(ctx))
	r.session("calls list")
	r.session("carriers set")
	r.session("routes add")
	answered := make(chan error, 1)
	go func() { answered <- answer(gateway) }()
	r.session("carriers test")
	must(t, <-answered)
	_, err := gateway.Closed(ctx)
	must(t, err)
	r.session("--kind emergency")
	r.finish()

	r = readGuide(t, "take-a-company-on", n, addresses...)
	r.session("tariffs add")
	r.session("customers add")
	password := regexp.MustCompile(`(?im)^\s*password:?\s+(\S+)`).FindStringSubmatch(r.session("users add"))[1]
	alice := baresip.Start(t, baresip.Options{Name: "alice", Username: "alice", Password: password, Registrar: n.SIP(), Tone: 700})
	must(t, alice.AwaitRegistered(ctx))
	r.session("groups add")
	r.session("emergency set-location")
	r.session("rooms add")
	must(t, gateway.Dial(ctx, "+4989123450", n.SIP()))
	must(t, answer(alice))
	must(t, alice.Hears(ctx, 440, 200*time.Millisecond))
	must(t, gateway.Hangup(ctx))
	_, err = alice.Closed(ctx)
	must(t, err)
	must(t, alice.Dial(ctx, "0301234567", n.SIP()))
	must(t, answer(gateway))
	must(t, gateway.Hears(ctx, 700, 200*time.Millisecond))
	must(t, alice.Hangup(ctx))
	r.session("accounts ledger")
	r.session("numbers add")
	r.session("people add")
	r.finish()

	r = readGuide(t, "find-a-call", n, addresses...)
	r.session("calls show alice")
	r.finish()
}

// Building the last release takes minutes, so the ordinary run upgrades from this build to itself.
func TestGuidesToUpgradeAndRecovery(t *testing.T) {
	t.Parallel()
	followClusterGuides(t, node.Several(t))
}

func TestUpgradeByTheGuide(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	followClusterGuides(t, released.Program(t, released.Floor))
}

// followClusterGuides runs the console blocks of both pages. Their other blocks need an installed package.
func followClusterGuides(t *testing.T, previous string) {
	current := node.Several(t)
	ctx := within(t, 3*time.Minute)
	database, _ := postgres.Own(t)
	address, err := url.Parse(database.DSN())
	must(t, err)
	runProgram(t, ctx, "psql", database.DSN(), "-c", "CREATE DATABASE conclave")
	dsn := database.Same("postgresql:///conclave")
	in := install(t, ctx, previous, dsn, dsn, "a1", "a2", "a3")
	installed := filepath.Join(t.TempDir(), "conclave")
	must(t, os.Symlink(previous, installed))
	in.start(installed, "a1", "a2", "a3")
	a1, a2, a3 := in.nodes["a1"], in.nodes["a2"], in.nodes["a3"]
	provisionNode(t, ctx, a1)
	finishSetup(t, ctx, a1, in.call(0, "a1"))
	in.awaitVoters("a1", "a2", "a3")
	local := []string{"db.example", address.Query().Get("host"), "runuser -u postgres -- psql", "psql '" + database.DSN() + "'"}
	for host, n := range map[string]*node.Node{"192.0.2.10": a1, "192.0.2.11": a2, "192.0.2.12": a3} {
		local = append(local, host+":5060", n.SIP(), host+":8080", strings.TrimPrefix(n.API(), "http://"))
	}

	r := readGuide(t, "upgrade", a1, local...)
	r.session("cluster alarms")
	r.session("nodes drain")
	r.block("systemctl restart conclave")
	must(t, os.Remove(installed))
	must(t, os.Symlink(current, installed))
	must(t, a1.Stop(ctx))
	must(t, a1.StartAgain())
	must(t, a1.AwaitMetric(ctx, "conclave_draining", nil, func(on float64) bool { return on == 1 }))
	r.session("nodes undrain")
	if previous != current {
		must(t, a2.Upgrade(ctx, current))
		must(t, a3.Upgrade(ctx, current))
		command(t, ctx, a1, "status", "--skip", "protection") // an upgrade step of the CHANGELOG
	}
	r.session("billing verify")
	r.finish()

	r = readGuide(t, "recover", a1, local...)
	a3.Kill9()
	r.session("cluster alarms")
	must(t, a3.Restart(ctx))
	r.session("cluster alarms")
	r.block("pg_ctlcluster 15 main promote") // the tests of database failover promote replicas
	runProgram(t, ctx, "pg_dump", "--format", "custom", "--file", filepath.Join(r.dir, "conclave.dump"), dsn)
	r.says("a top-up of 50.00")
	command(t, ctx, a1, "accounts", "top-up", "acme-1", "50.00", "--reason", "after the backup")
	second := *r
	r.session("pg_restore")
	r.session("billing verify")
	r.session("--acknowledge")
	second.session("pg_restore") // as after a practice run, whose old database is still there
	await(t, ctx, "the top-up is back again", func() (string, bool) {
		out, err := r.shell("conclave billing verify").CombinedOutput()
		return string(out), err == nil && strings.Contains(string(out), "-60.00")
	})
	r.block("tar --extract") // it writes to the package's directory
	r.finish()
}

// finishSetup closes the setup checklist, which would be printed with the alarms. Its test call must be billed for a second or more.
func finishSetup(t *testing.T, ctx context.Context, n *node.Node, caller *baresip.Phone) {
	entered(t, ctx, n, 1)
	before, err := caller.Heard()
	must(t, err)
	command(t, ctx, n, "status", "--skip", "trunk,browsers")
	await(t, ctx, "the caller has listened to the room for 2 s", func() (time.Duration, bool) {
		heard, err := caller.Heard()
		must(t, err)
		return heard.Duration(), heard.Duration() > before.Duration()+2*time.Second
	})
	must(t, caller.Hangup(ctx))
}
