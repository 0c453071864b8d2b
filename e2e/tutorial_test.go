package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// The shell blocks of docs/tutorial.md work as written, on an empty machine and on `conclave dev`. Only the ports differ.
func TestTutorial(t *testing.T) {
	t.Parallel()
	tools.Need(t, tools.Baresip)
	for way, configure := range map[string]func(*tutorial){"empty": (*tutorial).configureByCommands, "file": (*tutorial).configureByFile} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			ports := loopback.Ports(t, 4)
			r := readTutorial(t, loopback.Address(ports), loopback.Address(ports+2))
			token := regexp.MustCompile(`cv_\w+`).FindString(r.run("conclave init"))
			server := r.start("node", "conclave run", nil)
			r.block("export CONCLAVE_TOKEN")
			r.env = append(r.env, "CONCLAVE_TOKEN="+token)
			must(t, server.Poll(r.ctx, func() error { return r.shell("conclave nodes ready").Run() }))
			configure(r)
			r.callAndBill()
		})
	}
	t.Run("dev", func(t *testing.T) {
		t.Parallel()
		n := node.Start(t, node.Options{})
		r := readTutorial(t, n.SIP(), strings.TrimPrefix(n.API(), "http://"))
		must(t, n.WaitReady(r.ctx))
		for _, skipped := range []string{"conclave init", "conclave run", "export CONCLAVE_TOKEN"} {
			r.block(skipped)
		}
		r.configureByCommands()
		r.callAndBill()
	})
}

// tutorial follows docs/tutorial.md.
type tutorial struct{ *walkthrough }

// readTutorial returns the tutorial at the end of its installation step.
func readTutorial(t *testing.T, sip, api string) *tutorial {
	r := &tutorial{readPage(t, "../docs/tutorial.md", "http://"+api,
		"127.0.0.1:5060", sip, "127.0.0.1:8080", api, "127.0.0.1:5070", loopback.Address(loopback.Ports(t, 2)))}
	r.block("go build")
	rtp := loopback.Ports(t, 20)
	r.env = append(r.env, fmt.Sprintf("CONCLAVE_RTP=%d-%d", rtp, rtp+19),
		"CONCLAVE_MAX_MEDIA_LOAD=0", "CONCLAVE_STORE_TIMEOUT=3s") // other tests keep the machine busy
	return r
}

// configureByCommands follows steps 3 and 4. The file must then have nothing to add.
func (r *tutorial) configureByCommands() {
	r.run("conclave rules add")
	r.run("conclave rooms add")
	if out := r.run("conclave apply"); !strings.HasPrefix(out, "No changes.") {
		r.t.Errorf("after the commands, the file gives:\n%swant no changes", out)
	}
	r.block("top-up")
}

// configureByFile takes the other way, and checks an export of the result.
func (r *tutorial) configureByFile() {
	r.block("conclave rules add")
	r.block("conclave rooms add")
	r.run("conclave apply")
	r.run("top-up")
	if out, err := r.shell("conclave export saved && conclave diff saved --prune --exit-code").CombinedOutput(); err != nil {
		r.t.Errorf("the diff of an export: %v, want no changes:\n%s", err, out)
	}
}

// callAndBill follows steps 5 to 7.
func (r *tutorial) callAndBill() {
	t := r.t
	r.run("gateway/config")

	stdin, keyboard, err := os.Pipe()
	must(t, err)
	defer stdin.Close()
	defer keyboard.Close()
	gateway := r.start("gateway", "baresip -f", stdin)
	press := func(keys string) {
		r.says("`" + keys + "`")
		_, err := keyboard.WriteString(keys)
		must(t, err)
	}
	prints := func(text string, times int) {
		r.says("`" + text + "`")
		must(t, gateway.Poll(r.ctx, func() error {
			if log, err := os.ReadFile(gateway.Log()); err != nil || strings.Count(string(log), text) < times {
				return fmt.Errorf("baresip has not printed %q %d times", text, times)
			}
			return nil
		}))
	}

	prints("Call established", 1)
	press("135790#")
	r.awaitJoined()
	if shown := r.run("conclave conferences show"); !strings.Contains(shown, "moderator") {
		t.Errorf("the conference has no moderator:\n%s", shown)
	}
	press("b")
	r.awaitRecords(1)

	dialOut := r.start("dial-out", "conclave rooms call", nil)
	prints("Incoming call", 1)
	press("a")
	prints("Call established", 2)
	press("1")
	if code, err := dialOut.Wait(r.ctx); code != 0 || err != nil {
		t.Fatalf("conclave rooms call: exit code %d, %v", code, err)
	}
	r.awaitJoined()
	press("b")

	var charges []string
	for _, record := range r.awaitRecords(3) {
		charges = append(charges, record.Service+" "+record.Amount.String())
	}
	slices.Sort(charges)
	if want := []string{"conferencing 0.05", "conferencing 0.05", "outgoing 0.10"}; !slices.Equal(charges, want) {
		t.Errorf("charges %q, want %q", charges, want)
	}
	r.says("a balance of 99.80")
	if bill := r.run("conclave billing verify"); !strings.Contains(bill, "99.80") {
		t.Errorf("the bill lacks the balance 99.80:\n%s", bill)
	}
	r.finish()
}

// awaitJoined waits until the caller is in the conference, and so is charged.
func (r *tutorial) awaitJoined() {
	r.t.Helper()
	await(r.t, r.ctx, "one caller in a conference", func() (string, bool) {
		line := regexp.MustCompile(`(?m)^conclave_calls_in_conferences\b.*`).FindString(metricsText(r.t, r.api))
		return line, strings.HasSuffix(line, " 1")
	})
}

func (r *tutorial) awaitRecords(count int) []v1.XDR {
	r.t.Helper()
	return await(r.t, r.ctx, fmt.Sprint(count, " usage records"), func() (records []v1.XDR, ok bool) {
		out, err := r.shell("conclave xdrs list --output json").Output()
		must(r.t, err)
		must(r.t, json.Unmarshal(out, &records))
		return records, len(records) == count
	})
}
