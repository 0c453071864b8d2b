package e2e

import (
	"fmt"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/postgres"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/selfsigned"
	"github.com/conclave-voice/conclave/testenv/tone"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// Each machine is a network namespace with the page's address and firewall. The package, its user and systemd are left out,
// and the database is reached by a Unix socket, without TLS.
func TestGuideToProduction(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	tools.Need(t, tools.Nftables, tools.Promtool)
	tools.NeedNamespaces(t)
	r := readProductionGuide(t)
	r.installNodes()
	r.startSite()
	r.loadConfiguration()
	r.checkBackup()
	r.checkMonitoring()
	r.proveFailover()
	r.finish()
}

// productionGuide follows docs/guides/go-to-production.md at the admin machine, which also routes between the site and the carrier.
type productionGuide struct {
	*walkthrough
	machines []*guideMachine
	carrier  *netns.Namespace
}

const (
	guideGateway = "198.51.100.10"
	guidePortal  = "192.0.2.11" // stands for the DNS name; m2 never fails
)

// guideMachine is the machine of one node. It shares the working directory with the admin machine, so nothing needs copying.
type guideMachine struct {
	name, address string
	etc           string // its /etc/conclave
	in            *netns.Namespace
	own           *strings.Replacer // turns the page's text for m1 into this machine's
	node          *process.Process
}

func readProductionGuide(t *testing.T) *productionGuide {
	database, _ := postgres.Own(t)
	address, err := url.Parse(database.DSN())
	must(t, err)
	r := &productionGuide{walkthrough: readPage(t, "../docs/guides/go-to-production.md", "https://"+guidePortal,
		"meet.example.com", guidePortal, "db.example/conclave?sslmode=verify-full", "/conclave?host="+address.Query().Get("host"),
		"runuser -u postgres -- psql", "psql '"+database.DSN()+"'",
		"ROLE conclave", "ROLE site", "OWNER conclave", "OWNER site", "//conclave:", "//site:", // conclave is the test server's superuser
		"runuser -u conclave -- ", "", "--reuid conclave --regid conclave --init-groups ", "",
		"-g conclave ", "", "chown -R conclave:", "chown -R root:")}
	certificate := filepath.Join(r.dir, "tls.crt")
	selfsigned.WriteAt(t, certificate, filepath.Join(r.dir, "tls.key"), time.Now().AddDate(1, 0, 0), guidePortal)
	r.env = append(r.env, "TZ=UTC", "SSL_CERT_FILE="+certificate, "NO_PROXY=*", "no_proxy=*",
		"CONCLAVE_MAX_MEDIA_LOAD=0", "CONCLAVE_LOAD_RELIEF=false", "CONCLAVE_STORE_TIMEOUT=3s") // other tests keep the machine busy

	network, err := netns.New(r.ctx)
	must(t, err)
	t.Cleanup(func() { must(t, network.Close()) })
	r.in, err = network.Add(r.ctx, "admin")
	must(t, err)
	admin := netip.MustParsePrefix("192.0.2.5/24")
	must(t, r.in.AddBridge(r.ctx, "site", admin))
	router := netip.MustParsePrefix("198.51.100.1/24")
	must(t, r.in.AddBridge(r.ctx, "wan", router))
	must(t, r.in.Sysctl("net/ipv4/ip_forward", "1"))
	r.carrier, err = network.Add(r.ctx, "carrier")
	must(t, err)
	must(t, r.in.Attach(r.ctx, "wan", r.carrier, netip.MustParsePrefix(guideGateway+"/24"), router.Addr()))
	for i, name := range []string{"m1", "m2", "m3"} {
		m := &guideMachine{name: name, address: fmt.Sprint("192.0.2.", 10+i), etc: t.TempDir()}
		m.own = strings.NewReplacer("/etc/conclave", m.etc, "/etc/nftables.conf", m.etc+"/nftables.conf", "/var/lib/conclave", t.TempDir(),
			"node: m1", "node: "+name, "cp -r m1", "cp -r "+name, "sip: 192.0.2.10", "sip: "+m.address)
		m.in, err = network.Add(r.ctx, name)
		must(t, err)
		must(t, r.in.Attach(r.ctx, "site", m.in, netip.MustParsePrefix(m.address+"/24"), admin.Addr()))
		r.machines = append(r.machines, m)
	}
	return r
}

// at returns a walkthrough of one block at a node's machine.
func (r *productionGuide) at(m *guideMachine, block string) *walkthrough {
	there := *r.walkthrough
	there.in, there.blocks = m.in, []string{m.own.Replace(block)}
	return &there
}

// runAtEach runs the next block at every node's machine.
func (r *productionGuide) runAtEach(text string) {
	r.t.Helper()
	block := r.block(text)
	for _, m := range r.machines {
		r.at(m, block).run(text)
	}
}

func (r *productionGuide) installNodes() {
	r.block("apt-get install")
	r.session("CREATE ROLE")
	r.runAtEach("store-url")
	r.run("cluster init")
	r.runAtEach("cp -r")
	r.runAtEach("tls.key")
	r.runAtEach("founders:")
	r.runAtEach("nft -f")
}

func (r *productionGuide) startSite() {
	initialized := r.at(r.machines[0], r.block("conclave init")).session("conclave init")
	r.runAtEach("conclave doctor")
	r.block("systemctl enable")
	r.boot(r.machines...)
	r.block("export CONCLAVE_TOKEN")
	r.env = append(r.env, "CONCLAVE_TOKEN="+regexp.MustCompile(`cv_\w+`).FindString(initialized))
	r.session("nodes list")
}

// boot runs the command of the systemd unit, and waits until the nodes are ready.
func (r *productionGuide) boot(machines ...*guideMachine) {
	for _, m := range machines {
		m.node = r.at(m, "conclave run --config /etc/conclave/node.yaml").start(m.name, "conclave run", nil)
	}
	for _, m := range machines {
		must(r.t, m.node.Poll(r.ctx, func() error { return r.shell("curl --fail http://" + m.address + ":8081/readyz").Run() }))
	}
}

func (r *productionGuide) loadConfiguration() {
	tutorial, err := os.ReadFile("../docs/tutorial.md")
	must(r.t, err)
	file := regexp.MustCompile(`(?s)cat >conclave.yaml <<EOF\n(.*?)EOF`).FindSubmatch(tutorial)[1]
	must(r.t, os.WriteFile(filepath.Join(r.dir, "conclave.yaml"), file, 0o600))
	r.session("conclave apply")
}

func (r *productionGuide) checkBackup() {
	r.at(r.machines[0], r.block("pg_dump")).run("pg_dump")
	if out, err := r.shell("pg_restore --file - conclave.dump | grep acme-1 && tar --list --file files.tar").CombinedOutput(); err != nil {
		r.t.Errorf("the backup lacks the account or the archive: %v\n%s", err, out)
	}
}

func (r *productionGuide) checkMonitoring() {
	must(r.t, os.CopyFS(filepath.Join(r.dir, "deploy/prometheus"), os.DirFS("../deploy/prometheus")))
	r.run("promtool check")
	r.session("/readyz")
	const curlTimeout = 28
	outsider := r.shell("ip netns exec " + r.carrier.Name() + " curl --max-time 1 http://192.0.2.10:8081/metrics")
	if err := outsider.Run(); outsider.ProcessState.ExitCode() != curlTimeout {
		r.t.Errorf("the firewall should drop an outsider's request for the metrics; curl: %v", err)
	}
}

func (r *productionGuide) proveFailover() {
	t, ctx, m1 := r.t, r.ctx, r.machines[0]
	call := func(nth int, code string) *baresip.Phone {
		r.says("`" + code + "`")
		p := phone(t, nth, baresip.Options{In: r.carrier, Local: guideGateway})
		must(t, p.Call(ctx, "+4989123456", m1.address+":5060"))
		must(t, p.SendDigits(ctx, code))
		return p
	}
	moderator, guest := call(0, "135790#"), call(1, "246810#")
	talk(t, ctx, moderator, 0, guest, 1)
	r.session("sites show")

	// A machine without power refuses no connection: it is silent.
	must(t, m1.in.Nft(ctx, "table inet off { chain output { type filter hook output priority 0; policy drop; }; }\n"))
	m1.node.Kill()
	r.session("cluster alarms")
	must(t, guest.Mute(ctx, true)) // so that audio from before the failure cannot pass for new
	must(t, moderator.HearsNone(ctx, 500*time.Millisecond, tone.Caller(1)))
	must(t, guest.Mute(ctx, false))
	talk(t, ctx, moderator, 0, guest, 1)

	must(t, moderator.Hangup(ctx))
	must(t, guest.Hangup(ctx))
	must(t, m1.in.Nft(ctx, "delete table inet off\n"))
	r.boot(m1)
	r.session("billing verify")
}
