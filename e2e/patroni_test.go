package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/invariants"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// The database is set up by the commands of docs/operator/patroni.md. Two sites take calls and top-ups through a switchover, and through
// a power cut that loses acknowledged commits.
func TestPatroniLosesNothing(t *testing.T) {
	testenv.Long(t)
	needMachines(t)
	tools.Need(t, tools.Patroni, tools.Etcd, tools.Etcdctl)
	node.Several(t) // to build it takes none of the test's time
	ctx := within(t, 12*time.Minute)
	p := setUpPatroni(t, ctx)
	c := startClusterAt(t, ctx, p.dsn, node.Options{In: p.hub}, []string{"a1"}, []string{"b1"})
	a1, b1 := c.nodes["a1"], c.nodes["b1"]
	conclave := func(args string) string { return command(t, ctx, b1, strings.Fields(args)...) }
	conclave(rateBySecond)
	conclave("accounts top-up acme-1 90")
	calls := newBilledCalls(t, ctx, p.hub, netip.MustParseAddr("127.0.0.1"))
	talk := calls.converse(a1.SIP(), b1.SIP())
	load := startTrade(p.machineRoom, talk, a1, b1)
	unnoticed := func(event string, happens func()) {
		before, err := process.WaitsOf(a1.PID(), b1.PID(), os.Getpid())
		must(t, err)
		longest := talk.through(event, happens)
		after, err := process.WaitsOf(a1.PID(), b1.PID(), os.Getpid())
		must(t, err)
		if waited := after.Longest(before); longest > 500*time.Millisecond+waited {
			t.Errorf("%s broke a tone for %v; threads waited for a processor for up to %v", event, longest, waited)
		}
	}
	awaitNoAlarm := func(flags ...string) { // but for the mild one about offline credit, which lasts for minutes
		await(t, ctx, "no alarm is severe, or about lost commits", func() (alarms []v1.Alarm, none bool) {
			must(t, b1.Read(ctx, &alarms, append([]string{"cluster", "alarms"}, flags...)...))
			return alarms, !slices.ContainsFunc(alarms, func(a v1.Alarm) bool { return a.Severe || a.Code == v1.AlarmDatabaseWentBack })
		})
	}
	load.awaitMore()

	unnoticed("the switchover", func() {
		former := p.awaitReplicas()
		former.run(p.page.block("switchover"))
		load.awaitMore()
		if p.awaitReplicas() == former {
			t.Fatalf("%s is still the primary", former.name)
		}
	})
	unnoticed("the renewal of the certificates", func() {
		p.renewCertificates()
		load.awaitMore()
	})
	awaitNoAlarm() // a switchover loses no commit

	primary := p.awaitReplicas()
	unnoticed("the power cut", func() {
		p.stopReplication(primary)
		load.awaitMore()
		p.checkReplicasLag(primary)
		primary.powerOff()
		load.awaitMore()
	})
	unnoticed("the former primary's return", func() {
		primary.powerOn()
		if p.awaitReplicas() == primary {
			t.Fatalf("%s is the primary again", primary.name)
		}
		load.awaitMore()
	})
	unnoticed("the replacement of a server", func() {
		p.replace(primary)
		p.awaitReplicas()
		load.awaitMore()
	})
	p.page.finish()

	load.stop()
	talk.end()
	calls.checkBills(conclave, 100_000_000+load.checkTopUps(conclave))
	awaitAlarm(t, ctx, b1, "went back in time")
	awaitNoAlarm("--acknowledge")
	p.checkInvariants()
}

type patroniCluster struct {
	*machineRoom
	page    *walkthrough
	servers []*systemdMachine
	version string // of PostgreSQL
	dsn     string

	firewall, setUp, list string // the page's commands
}

func setUpPatroni(t *testing.T, ctx context.Context) *patroniCluster {
	versions, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb")
	if len(versions) == 0 {
		tools.Missing(t, "PostgreSQL is missing: apt-get install postgresql")
	}
	version := strings.Split(versions[len(versions)-1], "/")[4]
	p := &patroniCluster{machineRoom: newMachineRoom(t, ctx), version: version,
		page: readPage(t, "../docs/operator/patroni.md", "", "15 main", version+" main", "postgresql/15/", "postgresql/"+version+"/")}
	p.page.run("openssl req")
	p.page.block("apt-get install") // the machines are copies of this system, which has the packages
	p.firewall = p.page.block("/etc/nftables.conf")
	p.setUp = p.page.block("/etc/patroni/config.yml")
	for n := 1; n <= 3; n++ {
		p.servers = append(p.servers, p.boot(fmt.Sprint("db", n), fmt.Sprintf("10.0.%d.5", n)))
	}
	for _, m := range p.servers {
		p.install(m, "new")
	}
	p.list = strings.TrimSpace(p.page.block("list"))
	p.awaitReplicas().run(p.page.block("CREATE ROLE"))
	p.checkStrangersAreRefused()
	p.dsn = strings.Replace(regexp.MustCompile(`postgresql://\S+`).FindString(p.page.page),
		"/etc/conclave/database-ca.crt", filepath.Join(p.page.dir, "ca.crt"), 1)
	return p
}

// install follows step 2 on a new machine.
func (p *patroniCluster) install(m *systemdMachine, cluster string) {
	m.run("systemctl enable --now etcd patroni") // as their packages do
	m.run(fmt.Sprintf("test -d /etc/postgresql/%s/main || pg_createcluster %[1]s main", p.version))
	m.receive(filepath.Join(p.page.dir, m.name))
	m.run(p.firewall)
	m.run(strings.Replace(p.setUp, "NAME=db1 ADDRESS=10.0.1.5 CLUSTER=new", "NAME="+m.name+" ADDRESS="+m.address+" CLUSTER="+cluster, 1))
}

// renewCertificates waits until etcd, Patroni and PostgreSQL present the new ones.
func (p *patroniCluster) renewCertificates() {
	p.page.run("openssl req")
	install := p.page.block("systemctl reload")
	for _, m := range p.servers {
		m.receive(filepath.Join(p.page.dir, m.name))
		m.run(strings.ReplaceAll(install, "db1", m.name))
		want := m.run("openssl x509 -noout -serial -in " + m.name + "/server.crt")
		for _, port := range []string{"2379", "2380", "8008", "5432 -starttls postgres"} {
			await(p.t, p.ctx, m.name+" has its new certificate at "+port, func() (string, bool) {
				got, _ := m.try("openssl s_client -connect " + m.address + ":" + port + " </dev/null | openssl x509 -noout -serial")
				return got, got == want
			})
		}
	}
}

// replace gives a replica an empty disk.
func (p *patroniCluster) replace(lost *systemdMachine) {
	lost.powerOff()
	other := p.servers[slices.IndexFunc(p.servers, func(m *systemdMachine) bool { return m != lost })]
	other.run(strings.NewReplacer("db3", lost.name, "10.0.3.5", lost.address, "10.0.1.5", other.address).Replace(p.page.block("member add")))
	lost.disk = p.t.TempDir()
	lost.powerOn()
	p.install(lost, "existing")
	await(p.t, p.ctx, "the new etcd has joined", func() (string, bool) {
		members, _ := lost.try(`. /etc/default/etcd; etcdctl --cacert $ETCD_TRUSTED_CA_FILE --cert $ETCD_CERT_FILE --key $ETCD_KEY_FILE \
			--endpoints $ETCD_ADVERTISE_CLIENT_URLS member list`)
		return members, strings.Count(members, ", started, ") == 3
	})
}

// checkStrangersAreRefused checks that etcd, and Patroni's requests that change something, need a certificate.
func (p *patroniCluster) checkStrangersAreRefused() {
	const curl = "curl --silent --output /dev/null --write-out '%{http_code}' --cacert /etc/ssl/database/ca.crt "
	const certificate = "--cert /etc/ssl/database/server.crt --key /etc/ssl/database/server.key "
	m, other := p.servers[0], "https://"+p.servers[1].address
	m.prints(curl+certificate+other+":2379/version", "200")
	m.prints(curl+other+":2379/version || true", "000")
	m.prints(curl+other+":8008/health", "200")
	m.prints(curl+"--request POST "+other+":8008/reload", "403")
}

// ask runs a query at one server.
func (*patroniCluster) ask(m *systemdMachine, database, query string) (string, error) {
	return m.try(fmt.Sprintf(`runuser -u postgres -- psql --no-align --tuples-only --command "%s" %s`, query, database))
}

// awaitReplicas waits until two servers stream from the third, and Patroni knows that they are on its timeline. It returns that primary.
func (p *patroniCluster) awaitReplicas() (primary *systemdMachine) {
	p.t.Helper()
	await(p.t, p.ctx, "a server has two replicas", func() (answers []string, found bool) {
		for _, primary = range p.servers {
			count, err := p.ask(primary, "postgres", "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'")
			if answers = append(answers, fmt.Sprint(count, err)); count == "2" {
				return answers, true
			}
		}
		return answers, false
	})
	type member struct {
		Member, Role string
		TL           any
	}
	await(p.t, p.ctx, "Patroni lists them", func() (members []member, all bool) {
		_ = json.Unmarshal([]byte(primary.run(p.list+" --format json")), &members) // a failure leaves none
		return members, len(members) == 3 && !slices.ContainsFunc(members, func(m member) bool {
			return m.TL != members[0].TL || (m.Role == "Leader") != (m.Member == primary.name)
		})
	})
	return primary
}

// stopReplication drops what the primary's PostgreSQL sends to the other servers. Patroni, etcd and the nodes still reach it.
func (p *patroniCluster) stopReplication(primary *systemdMachine) {
	must(p.t, primary.in.Nft(p.ctx, fmt.Sprintf(`table inet lag { chain output { type filter hook output priority 0;
		ip daddr != { %s, %s } tcp sport 5432 drop; }; }`+"\n", hubAddress, primary.address)))
}

// checkReplicasLag makes sure that a failover now loses payments and usage records, which the nodes must then replay.
func (p *patroniCluster) checkReplicasLag(primary *systemdMachine) {
	count := func(m *systemdMachine) (topUps, records int) {
		out, err := p.ask(m, "conclave", "SELECT count(*) FILTER (WHERE kind = 'top-up'), (SELECT count(*) FROM xdr) FROM ledger_entry")
		must(p.t, err)
		_, err = fmt.Sscanf(out, "%d|%d", &topUps, &records)
		must(p.t, err)
		return topUps, records
	}
	for _, m := range p.servers {
		if m != primary {
			topUps, records := count(m)
			lag := await(p.t, p.ctx, m.name+" lacks top-ups and usage records", func() ([2]int, bool) {
				allTopUps, allRecords := count(primary)
				return [2]int{allTopUps - topUps, allRecords - records}, allTopUps > topUps && allRecords > records
			})
			p.t.Logf("%s lacks %d top-ups and %d usage records", m.name, lag[0], lag[1])
		}
	}
}

func (p *patroniCluster) checkInvariants() {
	config, err := pgx.ParseConfig(p.dsn + "&target_session_attrs=read-write")
	must(p.t, err)
	config.DialFunc = p.hub.DialContext
	db := stdlib.OpenDB(*config)
	defer db.Close()
	await(p.t, p.ctx, "the invariants hold", func() ([]string, bool) {
		broken, err := invariants.CheckStore(p.ctx, db, append(invariants.Always(), invariants.AtRest()...))
		must(p.t, err)
		return broken, len(broken) == 0
	})
}

// trade is short calls and top-ups at some nodes, one after the other. A call must never fail. A top-up is repeated until it succeeds.
type trade struct {
	*machineRoom
	stop func()
	done []*atomic.Int64 // by each worker

	mu     sync.Mutex
	topUps []string
	waited time.Duration // the longest that a top-up took
}

func startTrade(room *machineRoom, talk *conversation, nodes ...*node.Node) *trade {
	tr := &trade{machineRoom: room}
	var workers sync.WaitGroup
	var stopping atomic.Bool
	tr.stop = func() { stopping.Store(true); workers.Wait() }
	tr.t.Cleanup(tr.stop)
	repeat := func(work func() error) {
		done := new(atomic.Int64)
		tr.done = append(tr.done, done)
		workers.Go(func() {
			for tick := time.Tick(250 * time.Millisecond); !stopping.Load() && tr.ctx.Err() == nil; <-tick {
				if err := work(); err != nil {
					tr.t.Error(err)
				}
				done.Add(1)
			}
		})
	}
	for _, n := range nodes {
		repeat(func() error { return tr.topUp(n) })
		repeat(func() error {
			c, err := talk.dial(n.SIP(), 0)
			if err == nil {
				err = c.hears(tr.ctx, talk.sides[0])
			}
			if err == nil {
				err = c.hangUp(tr.ctx)
			}
			return err
		})
	}
	return tr
}

// topUp pays 1.00.
func (tr *trade) topUp(n *node.Node) error {
	id, began := uuid.NewString(), time.Now()
	api := http.Client{Transport: &http.Transport{DialContext: tr.hub.DialContext, DisableKeepAlives: true}}
	for tick := time.Tick(250 * time.Millisecond); ; <-tick {
		request, err := http.NewRequestWithContext(tr.ctx, http.MethodPost, n.API()+"/api/v1/accounts/acme-1/top-ups",
			strings.NewReader(fmt.Sprintf(`{"id": %q, "amount": "1.00"}`, id)))
		if err != nil {
			return err
		}
		request.Header = http.Header{"Authorization": {"Bearer " + n.Token()}, "Content-Type": {"application/json"}}
		response, err := api.Do(request)
		if err != nil {
			return err
		}
		response.Body.Close()
		switch response.StatusCode {
		case http.StatusServiceUnavailable:
		case http.StatusCreated:
			tr.mu.Lock()
			defer tr.mu.Unlock()
			tr.topUps, tr.waited = append(tr.topUps, id), max(tr.waited, time.Since(began))
			return nil
		default:
			return fmt.Errorf("the top-up %s is answered with %s", id, response.Status)
		}
	}
}

// awaitMore waits until each node has served a call and a top-up that began after now.
func (tr *trade) awaitMore() {
	tr.t.Helper()
	var wanted []int64
	for _, done := range tr.done {
		wanted = append(wanted, done.Load()+2)
	}
	for i, done := range tr.done {
		await(tr.t, tr.ctx, "calls and top-ups go on", func() (int, bool) { return i, done.Load() >= wanted[i] })
	}
	tr.mu.Lock()
	defer tr.mu.Unlock()
	tr.t.Logf("%d top-ups so far; the slowest since the last count took %v", len(tr.topUps), tr.waited.Round(100*time.Millisecond))
	tr.waited = 0
}

// checkTopUps checks that the ledger has each acknowledged top-up, and returns their sum.
func (tr *trade) checkTopUps(conclave func(args string) string) money.Amount {
	var ledger []v1.LedgerEntry
	must(tr.t, json.Unmarshal([]byte(conclave("accounts ledger acme-1 --output json")), &ledger))
	for _, id := range tr.topUps {
		if !slices.ContainsFunc(ledger, func(e v1.LedgerEntry) bool { return e.ID == id }) {
			tr.t.Errorf("the ledger lacks the acknowledged top-up %s", id)
		}
	}
	return money.Amount(len(tr.topUps)) * 1_000_000
}
