package e2e

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// machineRoom is the network 10.0.0.0/16. The test's own programs run in its hub.
type machineRoom struct {
	t       *testing.T
	ctx     context.Context
	network *netns.Set
	hub     *netns.Namespace
}

var hubAddress = netip.MustParseAddr("10.0.0.1")

func needMachines(t *testing.T) {
	tools.Need(t, tools.Systemd, tools.Nftables)
	tools.NeedNamespaces(t)
}

func newMachineRoom(t *testing.T, ctx context.Context) *machineRoom {
	network, err := netns.New(ctx)
	must(t, err)
	t.Cleanup(func() { must(t, network.Close()) })
	hub, err := network.Add(ctx, "hub")
	must(t, err)
	must(t, hub.AddBridge(ctx, "lan", netip.PrefixFrom(hubAddress, 16)))
	return &machineRoom{t, ctx, network, hub}
}

// systemdMachine is a disposable copy of this system with its own systemd: see deploy/debian/machine.
// The test fails if a sysctl of this system changes while it runs.
type systemdMachine struct {
	*machineRoom
	name, address string
	script, disk  string
	in            *netns.Namespace
	power         *process.Process
	env           []string // of its commands
}

func (r *machineRoom) boot(name, address string) *systemdMachine {
	script, err := filepath.Abs("../deploy/debian/machine")
	must(r.t, err)
	m := &systemdMachine{machineRoom: r, name: name, address: address, script: script, disk: r.t.TempDir()}
	m.in, err = r.network.Add(r.ctx, name)
	must(r.t, err)
	must(r.t, r.hub.Attach(r.ctx, "lan", m.in, netip.MustParsePrefix(address+"/16"), hubAddress))
	m.powerOn()
	return m
}

func (m *systemdMachine) powerOn() {
	must(m.t, m.in.Nft(m.ctx, "flush ruleset\n"))
	m.power = process.Start(m.t, process.Command{Name: m.name, Path: m.script, Args: []string{"boot", m.disk, m.in.Name()}})
	m.t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		if m.power.Running() {
			journal, _ := m.command(ctx, "journalctl --no-pager --output short-precise --no-hostname").Output()
			_ = os.WriteFile(filepath.Join(m.t.ArtifactDir(), m.name+".journal"), journal, 0o644) // only for the reader of a failure
			if m.t.Failed() {
				m.t.Logf("the end of the journal of %s:\n%s", m.name, journal[max(0, len(journal)-4000):])
			}
			m.halt(ctx)
		}
	})
	must(m.t, m.power.Poll(m.ctx, func() error {
		_, err := m.try("systemctl is-system-running --wait")
		return err
	}))
}

// powerOff silences the machine first, because one without power closes no connection.
func (m *systemdMachine) powerOff() {
	must(m.t, m.in.Nft(m.ctx, "table inet off { chain output { type filter hook output priority 0; policy drop; }; }\n"))
	m.halt(m.ctx)
}

func (m *systemdMachine) halt(ctx context.Context) {
	if code, err := m.power.Stop(ctx); err != nil || code != 0 {
		m.t.Errorf("%s ends with code %d, %v:\n%s", m.name, code, err, m.power.Tail(20))
	}
}

func (m *systemdMachine) command(ctx context.Context, script string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, m.script, "run", m.disk, "bash", "-ec", script)
	cmd.Env = append([]string{"PATH=" + os.Getenv("PATH"), "HOME=/root", "LANG=C.UTF-8"}, m.env...)
	cmd.WaitDelay = time.Second // ctx kills only nsenter, whose child keeps the pipes open
	return cmd
}

// try runs a shell script as root, and returns its output.
func (m *systemdMachine) try(script string) (string, error) {
	var stderr strings.Builder
	cmd := m.command(m.ctx, script)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("at %s: %s: %w\n%s%s", m.name, script, err, out, &stderr)
	}
	return strings.TrimSpace(string(out)), err
}

// run is try for a script that must succeed.
func (m *systemdMachine) run(script string) string {
	m.t.Helper()
	out, err := m.try(script)
	must(m.t, err)
	return out
}

// prints checks a script's output.
func (m *systemdMachine) prints(script, want string) {
	m.t.Helper()
	if got := m.run(script); got != want {
		m.t.Errorf("at %s, %s prints %q, want %q", m.name, script, got, want)
	}
}

// receive copies a file or a directory into the working directory of the machine's commands.
func (m *systemdMachine) receive(path string) {
	m.t.Helper()
	runIn(m.t, m.ctx, filepath.Dir(path), "bash", "-o", "pipefail", "-c", `tar --create "$1" | "$2" run "$3" tar --extract`,
		"copy", filepath.Base(path), m.script, m.disk)
}
