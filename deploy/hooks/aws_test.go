package hooks

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// mocks are the only programs in the hook's PATH, so it cannot reach a cloud. FAIL names the request that fails.
var mocks = map[string]string{
	"cat": `[ "$1" = /sys/class/net/ens5/address ] && echo 02:00:00:00:00:0a`,
	"curl": `case "$*" in
		*"/$FAIL") echo "curl: timeout" >&2; exit 28 ;;
		*"--request PUT"*"ttl-seconds"*/latest/api/token) printf TOKEN ;;
		*"token: TOKEN "*/latest/meta-data/network/interfaces/macs/02:00:00:00:00:0a/interface-id) printf eni-1 ;;
		*"token: TOKEN "*/latest/meta-data/placement/region) printf eu-west-3 ;;
		*) exit 22 ;;
		esac`,
	"aws": `echo "$*" >>"$CALLS"
		case $2 in
		"$FAIL") echo UnauthorizedOperation >&2; exit 254 ;;
		describe-addresses) printf 'eipalloc-1\t%s\n' "$ASSOCIATED" ;;
		esac`,
}

func TestAWS(t *testing.T) {
	const (
		common   = " --region eu-west-3 --output text"
		assign   = "ec2 assign-private-ip-addresses --network-interface-id eni-1 --private-ip-addresses 10.2.0.101 --allow-reassignment" + common
		describe = "ec2 describe-addresses --public-ips 203.0.113.21 --query Addresses[0].[AllocationId,PrivateIpAddress]" + common
		attach   = "ec2 associate-address --allocation-id eipalloc-1 --network-interface-id eni-1 --private-ip-address 10.2.0.101 " +
			"--allow-reassociation" + common
		add = "add 10.2.0.101 ens5 203.0.113.21"
	)
	bin := t.TempDir()
	for name, script := range mocks {
		if err := os.WriteFile(filepath.Join(bin, name), []byte("#!/bin/sh\n"+script+"\n"), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		name, args, env string
		calls           []string
		failure         string
	}{
		{"private address", "add 10.2.0.101 ens5", "", []string{assign}, ""},
		{"first use of an Elastic IP address", add, "ASSOCIATED=None", []string{assign, describe, attach}, ""},
		{"failover", add, "ASSOCIATED=10.2.0.101", []string{assign, describe}, ""},
		{"removal", "remove 10.2.0.101 ens5 203.0.113.21", "", nil, ""},
		{"assignment denied", add, "FAIL=assign-private-ip-addresses", []string{assign}, "Unauthorized"},
		{"query denied", add, "FAIL=describe-addresses", []string{assign, describe}, "Unauthorized"},
		{"association denied", add, "FAIL=associate-address", []string{assign, describe, attach}, "Unauthorized"},
		{"no token", add, "FAIL=token", nil, "timeout"},
		{"no interface ID", add, "FAIL=interface-id", nil, "timeout"},
		{"IPv6", "add 2001:db8::21 ens5", "", nil, "only IPv4"},
		{"no arguments", "", "", nil, "usage"},
		{"unknown verb", "move 10.2.0.101 ens5", "", nil, "usage"},
	} {
		t.Run(c.name, func(t *testing.T) {
			log := filepath.Join(t.TempDir(), "calls")
			hook := exec.CommandContext(t.Context(), "./service-hook-aws", strings.Fields(c.args)...)
			hook.Env = append(strings.Fields(c.env), "PATH="+bin, "CALLS="+log)
			out, err := hook.CombinedOutput()
			if (err != nil) != (c.failure != "") || !strings.Contains(string(out), c.failure) {
				t.Errorf("the hook ends with %v and %q, want the failure %q", err, out, c.failure)
			}
			text, _ := os.ReadFile(log)
			if calls := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' }); !slices.Equal(calls, c.calls) {
				t.Errorf("the calls are\n%q, want\n%q", calls, c.calls)
			}
		})
	}
}
