package e2e

import (
	"fmt"
	"net/netip"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/postgres"
	"github.com/conclave-voice/conclave/testenv/postgres/server"
	"github.com/conclave-voice/conclave/testenv/released"
	"github.com/conclave-voice/conclave/version"
)

// The Debian package runs under a real systemd.
func TestDebianPackage(t *testing.T) {
	testenv.Long(t)
	needMachines(t)
	current := buildPackage(t, "..", node.WithoutRace(t))
	t.Run("try", func(t *testing.T) { t.Log(runIn(t, within(t, 5*time.Minute), ".", "../deploy/debian/try", current)) })
	t.Run("standalone", func(t *testing.T) { packageAlone(t, current) })
	t.Run("upgrade", func(t *testing.T) { packageUpgrade(t, releasedPackage(t, released.Floor), current) })
}

// buildPackage packs a program with the files of a source tree.
func buildPackage(t *testing.T, source, program string) string {
	out := t.TempDir()
	runIn(t, t.Context(), source, "env", "PROGRAM="+program, "deploy/debian/build", out)
	packages, err := filepath.Glob(filepath.Join(out, "*.deb"))
	if err != nil || len(packages) != 1 {
		t.Fatal(packages, err)
	}
	return packages[0]
}

// releasedPackage has a commit's program, unit, scripts and list of files. Today's script packs them, because it takes a built program.
func releasedPackage(t *testing.T, commit string) string {
	program, source := released.Program(t, commit), t.TempDir()
	runIn(t, t.Context(), "..", "bash", "-o", "pipefail", "-ec",
		`git archive "$0" deploy version LICENSE | tar --extract --directory "$1"; cp deploy/debian/build "$1/deploy/debian/"`, commit, source)
	return buildPackage(t, source, program)
}

// One machine goes through an installation, a crash of the node, a power cut and a purge.
func packageAlone(t *testing.T, deb string) {
	ctx := within(t, 5*time.Minute)
	m := newMachineRoom(t, ctx).boot("m1", "10.0.0.11")
	const buffers = "/proc/sys/net/core/[rw]mem_max" // ordinary files there
	m.run("echo 212992 | tee /proc/sys/net/core/{r,w}mem_max")
	m.install(deb)
	m.prints("cat "+buffers, "4194304\n4194304")
	m.prints("systemctl show --value --property ActiveState,UnitFileState conclave", "inactive\ndisabled")
	m.run("sed -i 's/^#sip: .*/sip: " + m.sip() + "/' /etc/conclave/node.yaml")
	m.initDatabase()
	m.run("systemctl enable --now conclave")
	m.provision()
	m.checkHardening()
	m.checkLimits()

	calls := newBilledCalls(t, ctx, m.hub, hubAddress)
	calls.converse(m.sip(), m.sip()).end()
	calls.checkBills(m.conclave, 10_000_000)

	// The node must come back by itself after each.
	m.run("systemctl kill --signal KILL conclave")
	await(t, ctx, "systemd has restarted the node", func() (string, bool) {
		state := m.run("systemctl show --value --property NRestarts,ActiveState conclave")
		return state, state == "1\nactive"
	})
	m.powerOff()
	m.powerOn()
	m.prints("systemctl is-active conclave", "active")
	calls.converse(m.sip(), m.sip()).end()
	calls.checkBills(m.conclave, 10_000_000)

	// The hardening must allow a codec from a shared library, and the child process that reads a spreadsheet.
	var phones []*baresip.Phone
	for n := range 2 {
		p := phone(t, n, baresip.Options{In: m.hub, Local: hubAddress.String(), Codecs: []baresip.Codec{baresip.Opus}})
		must(t, p.Call(ctx, operatorNumber, m.sip()))
		must(t, p.SendDigits(ctx, operatorCode+"#"))
		phones = append(phones, p)
	}
	talk(t, ctx, phones[0], 0, phones[1], 1)
	m.run(`printf 'name,customer,tariff\nacme-2,Acme,Standard\n' | conclave accounts import -; conclave accounts show acme-2`)
	t.Log(m.run("journalctl --output cat --unit conclave | grep 'sent in batches'"))
	m.prints("systemctl show --value --property NRestarts conclave", "0")
	m.purge()
}

// A site of 0.2.0 is upgraded as docs/guides/upgrade.md says, but without a drain: each restart must hand its calls over.
func packageUpgrade(t *testing.T, old, current string) {
	ctx := within(t, 8*time.Minute)
	room := newMachineRoom(t, ctx)
	site := room.installSite(old)
	m1, m2, m3 := site[0], site[1], site[2]
	m1.provision()
	m1.awaitSite()
	calls := newBilledCalls(t, ctx, room.hub, hubAddress)
	calls.converse(m1.sip(), m2.sip()).end()
	calls.checkBills(m1.conclave, 10_000_000)

	talk := calls.converse(m1.sip(), m3.sip())
	for _, m := range site {
		const unchanged = "cat /etc/conclave/node.yaml; systemctl show --property MainPID,UnitFileState,NeedDaemonReload conclave"
		before := m.run(unchanged)
		talk.through("the installation at "+m.name, func() { m.install(current) })
		m.prints(unchanged, before)
		talk.through("the restart of "+m.name, func() { m.run("systemctl restart conclave") })
		m.awaitSite()
		m.checkHardening()
	}
	m1.prints("conclave nodes list | grep --count --fixed-strings ' "+version.Number()+"'", "3")
	talk.end()

	talk = calls.converse(m1.sip(), m2.sip())
	talk.through("the purge of m1", m1.purge)
	talk.end()
	calls.checkBills(m2.conclave, 10_000_000)
}

// installSite starts three nodes with PostgreSQL. Each one's configuration is the package's file, edited.
func (r *machineRoom) installSite(deb string) (site []*systemdMachine) {
	listener, err := r.hub.ListenTCP(netip.AddrPortFrom(hubAddress, 5432))
	must(r.t, err)
	database, err := server.Forward(listener, postgres.Start(r.t))
	must(r.t, err)
	r.t.Cleanup(func() { database.Close() })
	for n := 1; n <= 3; n++ {
		m := r.boot(fmt.Sprint("m", n), fmt.Sprint("10.0.0.", 10+n))
		m.install(deb)
		site = append(site, m)
	}
	site[0].run("conclave cluster init --dir authority --name example")
	for _, m := range site {
		site[0].run(fmt.Sprintf("conclave cluster add --dir authority --out %s munich %[1]s", m.name))
		certificates := site[0].run("tar --create " + m.name + " | base64")
		m.run(fmt.Sprintf(`echo '%s' | base64 --decode | tar --extract
			cp -r %s /var/lib/conclave/certificates
			chown -R conclave: /var/lib/conclave/certificates
			install -m 640 -g conclave /dev/null /etc/conclave/store-url
			echo '%s' >/etc/conclave/store-url
			printf '%%s\n' 'node: %[2]s' 'sip: %[4]s' 'site: munich' 'founders: m1,m2,m3' 'cluster-dir: /var/lib/conclave/certificates' \
				'store-file: /etc/conclave/store-url' >>/etc/conclave/node.yaml`, certificates, m.name, database.DSN(), m.sip()))
	}
	site[0].initDatabase()
	for _, m := range site {
		m.env = site[0].env
		m.run("systemctl enable --now --no-block conclave") // the founders wait for one another
	}
	for _, m := range site {
		m.run("systemctl start conclave")
	}
	return site
}

// awaitSite waits until the site can spare a node.
func (m *systemdMachine) awaitSite() {
	m.t.Helper()
	await(m.t, m.ctx, "three nodes are alive, and vote", func() (string, bool) {
		out, _ := m.try("conclave nodes list; curl --silent http://127.0.0.1:8080/metrics | grep ^conclave_raft_voters")
		return out, strings.Count(out, " alive ") == 3 && strings.HasSuffix(out, " 3")
	})
}

func (m *systemdMachine) sip() string { return m.address + ":5060" }

func (m *systemdMachine) conclave(args string) string {
	m.t.Helper()
	return m.run("conclave " + args)
}

// install fails if dpkg has a question about the configuration, even one that this system's settings answer.
func (m *systemdMachine) install(deb string) {
	m.t.Helper()
	m.receive(deb)
	out := m.run(`apt-get install --yes --no-install-recommends -o Dir::Etc::SourceList=/dev/null -o Dir::Etc::SourceParts=/dev/null ./` +
		filepath.Base(deb) + " 2>&1")
	if strings.Contains(out, "Configuration file '") {
		m.t.Errorf("dpkg has a question at %s:\n%s", m.name, out)
	}
	// Nodes and callers share the processors, so audio is late at times, and the database too.
	m.run(`mkdir -p /etc/systemd/system/conclave.service.d
		printf '[Service]\nEnvironment=CONCLAVE_MAX_MEDIA_LOAD=0 CONCLAVE_LOAD_RELIEF=false CONCLAVE_STORE_TIMEOUT=3s\n' >busy.conf
		cmp --quiet busy.conf /etc/systemd/system/conclave.service.d/busy.conf || cp busy.conf /etc/systemd/system/conclave.service.d/`)
}

func (m *systemdMachine) initDatabase() {
	out := m.run("runuser -u conclave -- conclave init --config /etc/conclave/node.yaml")
	m.env = []string{"CONCLAVE_TOKEN=" + regexp.MustCompile(`cv_\w+`).FindString(out)}
}

func (m *systemdMachine) provision() {
	for _, args := range []string{"customers add Acme", "tariffs add Standard --currency EUR", rateBySecond,
		"accounts add acme-1 --customer Acme --tariff Standard --balance 10.00", "numbers add " + operatorNumber,
		"rules add trust --position 10 --source 10.0.0.1/32", "rooms add Weekly --account acme-1 --guest-code " + operatorCode} {
		m.conclave(args)
	}
}

// purge removes the package under its running node. Only the data may stay.
func (m *systemdMachine) purge() {
	m.t.Helper()
	pid := m.nodePID()
	m.run("dpkg --purge conclave")
	m.prints("journalctl --output cat --unit conclave | tail --lines 5 | grep --only-matching 'Deactivated successfully'", "Deactivated successfully")
	m.prints("ls -d /proc/"+pid+" /usr/bin/conclave /usr/share/conclave /etc/conclave/node.yaml /usr/lib/sysctl.d/*conclave* "+
		"/lib/systemd/system/conclave.service /var/lib/conclave/journal || true", "/var/lib/conclave/journal")
	m.prints("find /etc/systemd -name conclave.service", "")
}

func (m *systemdMachine) nodePID() string {
	return m.run("systemctl show --value --property MainPID conclave")
}

// checkHardening asks the kernel about the running node, because systemd silently leaves out what a system lacks.
func (m *systemdMachine) checkHardening() {
	m.t.Helper()
	pid := m.nodePID()
	m.prints("stat --format %U:%G /proc/"+pid, "conclave:conclave")
	m.prints(`awk '/^(Umask|CapEff|CapBnd|NoNewPrivs|Seccomp):/ { printf "%s%s ", $1, $2 }' /proc/`+pid+"/status",
		"Umask:0077 CapEff:0000000000000000 CapBnd:0000000000000000 NoNewPrivs:1 Seccomp:2")
	m.prints(hardLimit(pid, "core file size"), "0")
	m.prints("stat --format %U:%a /var/lib/conclave", "conclave:700")
	// Even root can write only to the data and to a private /tmp, among the node's mounts.
	inside := "nsenter --target " + pid + " --mount "
	m.prints(inside+`sh -c 'for d in /etc/conclave /usr/bin /var/lib /var/lib/conclave /home /tmp /proc/sys/kernel/hostname /sys/fs/cgroup; do
		if test -w $d; then echo $d; fi; done'`, "/var/lib/conclave\n/tmp")
	m.prints("touch /tmp/outside /home/outside; "+inside+"find /tmp /home -name outside", "")
	m.prints(inside+"setpriv --reuid conclave --regid conclave --clear-groups find /proc -maxdepth 1 -name 1", "")
	fed := m.run("systemctl show --value --property WatchdogTimestampMonotonic conclave")
	await(m.t, m.ctx, "the node feeds the watchdog", func() (string, bool) {
		now := m.run("systemctl show --value --property WatchdogTimestampMonotonic conclave")
		return now, now != fed
	})
}

// hardLimit returns a command that prints a limit of a process.
func hardLimit(pid, name string) string {
	return fmt.Sprintf(`sed -nE 's/^Max %s +\S+ +(\S+).*/\1/p' /proc/%s/limits`, name, pid)
}

// checkLimits checks what the unit raises. Where root lacks CAP_SYS_RESOURCE, as in many containers, systemd can grant only
// what this process has. The subtest then checks that, and counts as skipped.
func (m *systemdMachine) checkLimits() {
	pid := m.nodePID()
	m.prints("systemctl show --value --property OOMScoreAdjust conclave", "-500")
	privileged, err := unix.PrctlRetInt(unix.PR_CAPBSET_READ, unix.CAP_SYS_RESOURCE, 0, 0, 0)
	must(m.t, err)
	var capped []string
	for _, limit := range []struct {
		setting, name string
		resource      int
		want          uint64
	}{
		{"LimitNOFILE", "open files", unix.RLIMIT_NOFILE, 262144},
		{"LimitMEMLOCK", "locked memory", unix.RLIMIT_MEMLOCK, 64 << 20},
		{"LimitNICE", "nice priority", unix.RLIMIT_NICE, 35}, // nice -15
	} {
		m.prints("systemctl show --value --property "+limit.setting+" conclave", strconv.FormatUint(limit.want, 10))
		var ours unix.Rlimit
		must(m.t, unix.Getrlimit(limit.resource, &ours))
		if privileged == 0 && ours.Max < limit.want {
			limit.want, capped = ours.Max, append(capped, limit.setting)
		}
		m.prints(hardLimit(pid, limit.name), strconv.FormatUint(limit.want, 10))
	}
	score := m.run("cat /proc/" + pid + "/oom_score_adj")
	if privileged == 0 && score != "-500" {
		capped = append(capped, "OOMScoreAdjust")
	}
	m.t.Run("raised limits", func(t *testing.T) {
		if len(capped) > 0 {
			t.Skipf("without CAP_SYS_RESOURCE, systemd cannot give the node its %s", strings.Join(capped, ", "))
		}
		if score != "-500" {
			t.Errorf("oom_score_adj is %s, want -500", score)
		}
	})
}
