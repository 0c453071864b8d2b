package e2e

import (
	"context"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// aloneMark is the variable by which a test knows that it runs in a network namespace of its own.
const aloneMark = "CONCLAVE_TEST_ALONE"

func isAlone() bool { return os.Getenv(aloneMark) != "" }

// againAlone runs the test again in a network namespace, with all that it starts. That has an address beside loopback, and no way out.
func againAlone(t *testing.T, ctx context.Context, env ...string) {
	t.Helper()
	alone, err := namespaces(t, ctx).Add(ctx, "alone")
	must(t, err)
	must(t, alone.IP(ctx, "link add near type veth peer name far", "address add 192.0.2.1/24 dev near", "link set near up", "link set far up",
		"route add default dev near"))
	again := process.Start(t, process.Command{Name: "again", Path: os.Args[0], Args: []string{"-test.v", "-test.run", "^" + t.Name() + "$"}, Env: append(env, aloneMark+"=true"), In: alone, Silent: true})
	if code, err := again.Wait(ctx); code != 0 {
		t.Errorf("it has ended with %d: %v", code, err)
	}
	t.Log(again.Tail(1000))
}

// filter loads nftables rules into a namespace; nil: the test's own, if it is alone there.
func filter(t *testing.T, ctx context.Context, in *netns.Namespace, rules string) {
	t.Helper()
	tools.Need(t, tools.Nftables)
	if in == nil && !isAlone() {
		t.Fatal("the machine's own rules are not the test's")
	}
	nft := exec.CommandContext(ctx, tools.Nftables.Program, "-f", "-")
	nft.Stdin, nft.Stderr = strings.NewReader(rules), t.Output()
	must(t, in.Start(nft))
	must(t, nft.Wait())
}
