package e2e

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/socket"
	"github.com/conclave-voice/conclave/media/soundfile"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/smtp"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// One customer uses every costly feature at once, as fast as it can (hog_test.go). The node stays within 1 GB, and another
// customer's callers, events, mail, uploads and portal keep working. The longest gap in the audio is logged, not asserted.
//
// It lasts half a minute with each kind of zone data, or as CONCLAVE_LONG_TESTS says. CONCLAVE_TEST_CGROUPS may name the
// directories of control groups for the node, separated by colons, such as one with a memory limit.
func TestNoisyNeighbour(t *testing.T) {
	testenv.Long(t)
	length, err := time.ParseDuration(os.Getenv("CONCLAVE_LONG_TESTS"))
	if err != nil {
		length = 30 * time.Second
	}
	t.Run("system zones", func(t *testing.T) { besideAHog(t, length) })
	t.Run("built-in zones", func(t *testing.T) { besideAHog(t, length, testenv.GoZoneData(t)) })
}

func besideAHog(t *testing.T, length time.Duration, env ...string) {
	ctx := within(t, length+90*time.Second)
	post := smtp.New(t)
	post.Start(t)
	n := startRunWith(t, ctx, node.Options{Env: env, RTPPorts: 500,
		Flags: append(flags{"--mail-server", post.Address, "--mail-from", "conclave@example.com"}, localAppFlags(t)...)})
	for _, group := range filepath.SplitList(os.Getenv("CONCLAVE_TEST_CGROUPS")) {
		must(t, os.WriteFile(filepath.Join(group, "cgroup.procs"), []byte(strconv.Itoa(n.PID())), 0))
	}
	addRoom(t, ctx, n, "Weekly", "1111111", "2222222")
	acme := customerOf(t, ctx, n, "Acme", "127.0.0.1")
	invitation := invitationOf(t, ctx, n, "Weekly")
	hog := newHog(t, ctx, n)
	events := followWith(t, ctx, url.Values{"customer": {acme.id}, "type": {"balance"}}, func() bool { return false }, n)
	calls := fiftyCallers(t, ctx, n)

	stop := hog.start()
	t.Log("the hog has begun at ", time.Now().UTC().Format(time.TimeOnly))
	var peak int64
	var slowest time.Duration
	greeting := soundfile.WAV(tone.Sine(44100, 440, -20, 10*time.Second).Samples, 44100, true)
	rounds := 0
	for end := time.Now().Add(length); time.Now().Before(end); rounds++ {
		requests := []request{{"GET", "/console/", nil}, {"GET", "/api/v1/rooms", nil}, {"GET", "/api/v1/conferences", nil},
			{"GET", invitation, nil}, {"GET", "/metrics", nil}}
		if rounds%5 == 0 {
			requests = append(requests, request{"POST", "/api/v1/prompts?name=goodbye", greeting},
				request{"POST", invitation, fmt.Appendf(nil, `{"to":["guest%d@acme.example"]}`, rounds)})
		}
		for _, r := range requests {
			began := time.Now()
			if status, answer := acme.send(ctx, r); status/100 != 2 {
				t.Errorf("%s %s of the quiet customer: %d %s", r.method, r.path, status, answer)
			}
			slowest = max(slowest, time.Since(began))
		}
		command(t, ctx, n, "accounts", "top-up", "conf1234", "1")
		events.until("balance.changed", rounds+1)
		for range 20 {
			peak = max(peak, memoryWithChildren(n.PID()))
			<-time.After(50 * time.Millisecond)
		}
	}
	for _, c := range calls {
		if reason, ended := c.Ended(); ended {
			t.Errorf("a call of the quiet customer has ended: %s", reason)
		}
	}
	t.Log(longPauses(calls))
	await(t, ctx, "the quiet customer's mail", func() (got int, all bool) {
		for _, m := range post.Emails(t, 1) {
			if strings.Contains(m.Header.Get("To"), "@acme.example") {
				got++
			}
		}
		return got, got == (rounds+4)/5
	})
	stop()
	for _, name := range []string{"conclave_media_ticks_total", "conclave_media_ticks_late_total", "conclave_media_ticks_skipped_total"} {
		count, err := n.Metric(ctx, name, nil)
		must(t, err)
		t.Log(name, count)
	}
	t.Logf("slowest request %v; most memory with children %d MiB; %d rounds\n%s",
		slowest, peak>>20, rounds, hog)
	if peak > 1e9 && !node.Race {
		t.Errorf("the node and its children took %d MiB", peak>>20)
	}
	if log := n.Log(); strings.Contains(log, "parser process failed") {
		t.Errorf("a parser's own limits did not hold: %.1000s", log[strings.Index(log, "parser process failed"):])
	}
}

// longPauses describes the longest packet gap of any call, and the seconds with gaps over 60 ms.
func longPauses(calls []*caller.Call) string {
	longest, over := 40*time.Millisecond, map[string]time.Duration{}
	for _, c := range calls {
		for _, p := range c.Timeline().Pauses {
			d, second := p.To.Sub(p.From).Round(time.Millisecond), p.To.UTC().Format(time.TimeOnly)
			longest = max(longest, d)
			if d > 60*time.Millisecond {
				over[second] = max(over[second], d)
			}
		}
	}
	return fmt.Sprintf("longest time between two packets: up to %v; over 60 ms: %v", longest, over)
}

// invitationOf is the path of a room's invitation.
func invitationOf(t *testing.T, ctx context.Context, n *node.Node, name string) string {
	var room v1.Room
	must(t, n.Read(ctx, &room, "rooms", "show", name))
	return "/api/v1/rooms/" + room.ID + "/invitation"
}

func fiftyCallers(t *testing.T, ctx context.Context, n *node.Node) (calls []*caller.Call) {
	phone := crowd(t)
	for i := range 50 {
		dial := caller.Dial{To: netip.MustParseAddrPort(n.SIP()), Number: number, From: fmt.Sprint(4989000000 + i), Keys: "1111111#"}
		if i < 3 {
			dial.Tone = int(tone.Caller(i))
		}
		c, err := phone.Call(ctx, dial)
		must(t, err)
		calls = append(calls, c)
	}
	joined(t, ctx, n, 50)
	return calls
}

// memoryWithChildren is the resident memory of a process, and that of its children without the files that they share with it.
func memoryWithChildren(pid int) int64 {
	resident := func(pid string) (all, shared int64) {
		statm, _ := os.ReadFile("/proc/" + pid + "/statm") // a child may have ended
		_, _ = fmt.Sscan(string(statm), new(int64), &all, &shared)
		return all * int64(os.Getpagesize()), shared * int64(os.Getpagesize())
	}
	total, _ := resident(strconv.Itoa(pid))
	lists, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", pid))
	for _, list := range lists {
		children, _ := os.ReadFile(list)
		for child := range strings.FieldsSeq(string(children)) {
			// Until its exec, a child shows its parent's memory and command.
			if command, _ := os.ReadFile("/proc/" + child + "/cmdline"); !bytes.Contains(command, []byte("--data")) {
				all, shared := resident(child)
				total += all - shared
			}
		}
	}
	return total
}

// tenant uses the API with a customer's token, from an address of its own.
type tenant struct {
	id, token, api string
	dial           socket.Dialer
	client         *http.Client
}

type request struct {
	method, path string
	body         []byte
}

func customerOf(t *testing.T, ctx context.Context, n *node.Node, name, address string) tenant {
	var customer v1.Customer
	must(t, n.Read(ctx, &customer, "customers", "show", name))
	var token struct{ Secret string }
	must(t, n.Read(ctx, &token, "tokens", "add", name, "--role", "customer", "--customer", name))
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(address)}}
	transport := &http.Transport{DialContext: dialer.DialContext, MaxIdleConnsPerHost: 200}
	t.Cleanup(transport.CloseIdleConnections)
	return tenant{id: customer.ID, token: token.Secret, api: n.API(), dial: dialer.DialContext, client: &http.Client{Transport: transport}}
}

// send returns the status and the beginning of the answer; 0 and the error if there is none.
func (c tenant) send(ctx context.Context, r request) (int, string) {
	req, err := http.NewRequestWithContext(ctx, r.method, c.api+r.path, bytes.NewReader(r.body))
	if err != nil {
		return 0, err.Error()
	}
	req.Header.Set("Authorization", "Bearer "+c.token)
	res, err := c.client.Do(req)
	if err != nil {
		return 0, err.Error()
	}
	defer res.Body.Close()
	answer, _ := io.ReadAll(io.LimitReader(res.Body, 300))
	_, _ = io.Copy(io.Discard, res.Body)
	return res.StatusCode, string(answer)
}
