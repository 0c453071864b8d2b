package e2e

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

// While a founder is missing, the site has no leader, and the alarms and the doctor say so. When it starts, the founders
// meet although neither has the setting join. So does a node of another site.
func TestFoundersWithoutJoin(t *testing.T) {
	t.Parallel()
	ctx := within(t, 120*time.Second)
	dsn, dir := postgres.Start(t), t.TempDir()
	output := func(args ...string) (string, error) {
		out, err := exec.CommandContext(ctx, node.Several(t), args...).CombinedOutput()
		return string(out), err
	}
	run := func(args ...string) string {
		t.Helper()
		out, err := output(args...)
		if err != nil {
			t.Fatalf("%q: %v\n%s", args, err, out)
		}
		return out
	}
	token := regexp.MustCompile(`cv_\w+`).FindString(run("init", "--store", dsn))
	run("cluster", "init", "--dir", filepath.Join(dir, "authority"), "--name", "test")
	start := func(site, name, founders string) (n *node.Node, doctor []string) {
		run("cluster", "add", "--dir", filepath.Join(dir, "authority"), "--out", filepath.Join(dir, name), site, name)
		flags := []string{"--store", dsn, "--cluster-dir", filepath.Join(dir, name), "--founders", founders,
			"--cluster", loopback.Address(loopback.Ports(t, 4))}
		n = node.Start(t, node.Options{Name: name, Command: []string{"run"}, Flags: flags, Token: token, Several: true, RTPPorts: 2})
		return n, append([]string{"doctor", "--data", n.DataDir(), "--sip", n.SIP()}, flags...)
	}

	a1, doctor := start("a", "a1", "a1,a2")
	must(t, a1.AwaitMetric(ctx, "conclave_raft_leading", nil, func(v float64) bool { return v == 0 }))
	if out, _ := a1.Command(ctx, "cluster", "alarms"); !strings.Contains(out, "Site a has no Raft leader") {
		t.Errorf("alarms without a leader:\n%s", out)
	}
	if out, err := output(doctor...); err == nil || !regexp.MustCompile(`error +site +a has no Raft leader`).MatchString(out) {
		t.Errorf("doctor without a leader: %v\n%s", err, out)
	}

	start("a", "a2", "a1,a2")
	start("b", "b1", "b1")
	must(t, a1.AwaitMetric(ctx, "conclave_raft_leading", nil, func(v float64) bool { return v == 1 }))
	if out, _ := output(doctor...); !regexp.MustCompile(`ok +site +a has the Raft leader a1`).MatchString(out) {
		t.Errorf("doctor with a leader:\n%s", out)
	}
	for nodes := []struct{ Node string }{}; len(nodes) < 3; {
		must(t, a1.Read(ctx, &nodes, "nodes", "list"))
	}
	if out, _ := output(doctor...); !regexp.MustCompile(`ok +encryption +new calls to all other nodes`).MatchString(out) {
		t.Errorf("doctor of the running node:\n%s", out)
	}
	run("cluster", "add", "--dir", filepath.Join(dir, "authority"), "--out", filepath.Join(dir, "c1"), "c", "c1")
	newcomer := []string{"doctor", "--data", t.TempDir(), "--sip", loopback.Address(loopback.Ports(t, 1)), "--store", dsn,
		"--cluster-dir", filepath.Join(dir, "c1"), "--cluster", loopback.Address(loopback.Ports(t, 4)), "--join", doctor[len(doctor)-1]}
	if out, _ := output(newcomer...); !regexp.MustCompile(`ok +encryption +node a/a1 accepts SIP over TLS`).MatchString(out) {
		t.Errorf("doctor of a node that is to join:\n%s", out)
	}
}
