package e2e

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/sipp"
	"github.com/conclave-voice/conclave/testenv/tone"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// sdkDir is the variable that passes the SDK's path to the re-executed test.
const sdkDir = "CONCLAVE_TEST_SDK"

// The examples of jambonz's SDK run as they come from npm: once undisturbed, and once while the node of the call is killed. They
// listen at port 3000 and play files from the Internet, so the test runs itself again in a network namespace.
func TestSDK(t *testing.T) {
	testenv.Long(t)
	ctx := within(t, 15*time.Minute)
	if !isAlone() {
		againAlone(t, ctx, sdkDir+"="+installNPM(t, ctx, "@jambonz/sdk@0.10.1", "express@5.3.0", "tsx@4.23.18"))
		return
	}
	c := startClusterWith(t, ctx, localAppFlags(t), []string{"a1", "a2", "a3"})
	s := sdk{ctx: ctx, steady: c.nodes["a1"], taker: c.nodes["a2"]}
	must(t, s.steady.Read(ctx, &s.account, "accounts", "show", "acme-1"))
	addUser(t, ctx, s.steady, "support-queue", "acme-1")
	command(t, ctx, s.steady, "accounts", "edit", "acme-1", "--calls-to", "*")
	for _, example := range []struct {
		file string
		try  func(sdk)
	}{
		{"hello-world/app.ts", sdk.helloWorld}, {"hello-world/ws-app.ts", sdk.helloWorld}, {"ivr-menu/app.ts", sdk.ivrMenu}, {"dial/app.ts", sdk.dial},
		{"two-stage-dialer/app.ts", sdk.twoStageDialer}, {"queue-with-hold/app.ts", sdk.queueWithHold}, {"queue-with-hold/ws-app.ts", sdk.queueWithHold},
		{"conference-supervision/ws-app.ts", sdk.supervision}, {"call-recording/app.ts", sdk.commandsByREST}, {"call-recording/ws-app.ts", sdk.recording},
	} {
		for _, s.killing = range []bool{false, true} {
			name := strings.NewReplacer("conference-", "", "/app.ts", "", "/ws-app.ts", "-ws").Replace(example.file)
			t.Run(name+map[bool]string{true: "-killed"}[s.killing], func(t *testing.T) {
				s := s.start(t, example.file)
				example.try(s)
				noCalls(t, s.ctx, s.steady)
			})
			if !s.taker.Running() {
				must(t, s.taker.Restart(ctx))
			}
		}
	}
	c.balanced()
}

func installNPM(t *testing.T, ctx context.Context, packages ...string) (dir string) {
	tools.NeedNPM(t)
	dir = t.TempDir()
	args := append([]string{"install", "--prefix", dir, "--ignore-scripts"}, packages...)
	if out, err := exec.CommandContext(ctx, "npm", args...).CombinedOutput(); err != nil {
		t.Fatalf("npm: %v\n%s", err, out)
	}
	return dir
}

// sdk is a running example.
type sdk struct {
	*testing.T
	ctx           context.Context
	steady, taker *node.Node // the second one takes the call, and is killed
	killing       bool
	account       v1.Account
	example       *process.Process
	scheme        string
}

func (s sdk) start(t *testing.T, file string) sdk {
	ctx, cancel := context.WithTimeout(s.ctx, 90*time.Second)
	t.Cleanup(cancel)
	s.T, s.ctx, s.scheme = t, ctx, "http"
	if strings.Contains(file, "ws-app") || strings.HasPrefix(file, "two-stage") {
		s.scheme = "ws"
	}
	await(t, ctx, "the example before has gone", func() (string, bool) { return "", listens("127.0.0.1:3000") != nil })
	s.example = s.run(file)
	must(t, s.example.Poll(ctx, func() error { return listens("127.0.0.1:3000") }))
	return s
}

func listens(address string) error {
	conn, err := net.Dial("tcp", address)
	if err == nil {
		conn.Close()
	}
	return err
}

func (s sdk) run(file string, args ...string) *process.Process {
	modules := filepath.Join(os.Getenv(sdkDir), "node_modules")
	return process.Start(s.T, process.Command{Name: filepath.Base(file), Path: filepath.Join(modules, ".bin/tsx"), Args: append([]string{filepath.Join(modules, "@jambonz/sdk/examples", file)}, args...),
		Env: []string{"JAMBONZ_BASE_URL=" + s.steady.API() + "/api", "JAMBONZ_ACCOUNT_SID=" + s.account.ID, "JAMBONZ_API_KEY=" + s.steady.Token(), "FORK_URL=ws://127.0.0.1:3000/fork"}})
}

// number creates a number that routes to a path of the example.
func (s sdk) number(path string) string {
	number := fmt.Sprint("49", time.Now().UnixMilli())
	routeToApp(s.T, s.ctx, s.steady, "acme-1", number, "--url", s.scheme+"://127.0.0.1:3000"+path)
	return number
}

// call has the nth caller call a path. The first one is at the node that is killed.
func (s sdk) call(nth int, path string) *baresip.Phone {
	s.Helper()
	p, at := phone(s.T, nth, baresip.Options{}), s.steady
	if nth == 0 {
		at = s.taker
	}
	must(s.T, p.Call(s.ctx, s.number(path), at.SIP()))
	return p
}

// called is the second caller, at a number.
func (s sdk) called(number string) *baresip.Phone {
	p := baresip.Start(s.T, baresip.Options{Name: "+" + number, Tone: tone.Caller(1), Answers: true})
	s.route(number, p.Address())
	return p
}

func (s sdk) route(number, carrier string) {
	if strings.Contains(command(s.T, s.ctx, s.steady, "routes", "list"), number) {
		command(s.T, s.ctx, s.taker, "carriers", "set", number, carrier) // others learn of it in some seconds
	} else {
		routeTo(s.T, s.ctx, s.taker, "acme-1", number, carrier)
	}
}

// kill kills the first caller's node, if this run requires it, and waits for the failover.
func (s sdk) kill(first *baresip.Phone) {
	s.Helper()
	if !s.killing {
		return
	}
	listensOn(s.T, s.ctx, first, time.Second)
	s.taker.Kill9()
	await(s.T, s.ctx, "the call is taken over", func() (string, bool) { return "", strings.Count(first.Log(), "\nINVITE sip:") > 1 })
}

func (s sdk) prints(words string) {
	s.Helper()
	await(s.T, s.ctx, "the example prints "+words, func() (string, bool) { log := s.example.Tail(100); return log, strings.Contains(log, words) })
}

// hears waits until a phone has heard a text, as the node speaks it.
func (s sdk) hears(p *baresip.Phone, text string) {
	s.Helper()
	file := filepath.Join(s.TempDir(), "said.wav")
	must(s.T, exec.CommandContext(s.ctx, "sh", "-c", `espeak-ng --stdout -v en "$0" | sox -V1 - -r 8000 "$1"`, text, file).Run())
	said, err := tone.ReadWAV(file)
	must(s.T, err)
	await(s.T, s.ctx, p.Name()+" hears "+text, func() (error, bool) {
		heard, err := p.HasHeard(said.Between(300*time.Millisecond, said.Duration()-400*time.Millisecond))
		return err, heard
	})
}

func (s sdk) helloWorld() {
	ann := s.call(0, map[string]string{"http": "/incoming", "ws": "/"}[s.scheme])
	s.kill(ann)
	s.hears(ann, "Hello! Welcome to our service. Thank you for calling. Goodbye!")
	closedByNode(s.T, s.ctx, ann)
}

func (s sdk) ivrMenu() {
	bob := deskPhone(s.T, s.ctx, 1, "support-queue", s.steady.SIP(), baresip.Options{Answers: true})
	ann := s.call(0, "/incoming")
	s.kill(ann)
	listensOn(s.T, s.ctx, ann, time.Second)
	must(s.T, ann.SendDigits(s.ctx, "2"))
	s.hears(ann, "Connecting you to support. Please hold.")
	talk(s.T, s.ctx, ann, 0, bob, 1)
	must(s.T, bob.Hangup(s.ctx))
	s.prints(`"dial_call_status":"completed"`)
	closedByNode(s.T, s.ctx, ann)
	must(s.T, bob.Stop(s.ctx))
}

// The callee is SIPp, which echoes. It would respond to a killed node, so baresip is used in that case.
func (s sdk) dial() {
	if s.killing {
		bob, ann := s.called("13034997111"), s.call(0, "/dial")
		s.kill(ann)
		listensOn(s.T, s.ctx, ann, time.Second)
		talk(s.T, s.ctx, ann, 0, bob, 1)
		must(s.T, ann.Hangup(s.ctx))
		closedByNode(s.T, s.ctx, bob)
		return
	}
	called := sipp.Answer(s.T, sipp.Answerer{Echo: true, End: sipp.AwaitBye, Timeout: time.Hour})
	s.route("13034997111", called.Address())
	ann := s.call(0, "/dial")
	must(s.T, ann.Hears(s.ctx, tone.Caller(0), 500*time.Millisecond))
	must(s.T, ann.Hangup(s.ctx))
	await(s.T, s.ctx, "the called party is let go", func() (sipp.Result, bool) { r := called.Result(); return r, r.Successful == 1 })
}

func (s sdk) twoStageDialer() {
	bob, ann := s.called("49891234567"), s.call(0, "/")
	must(s.T, ann.SendDigits(s.ctx, "49891234567#"))
	talk(s.T, s.ctx, ann, 0, bob, 1)
	s.kill(ann)
	if !s.killing { // the example stops its timer when its socket closes
		must(s.T, bob.Mute(s.ctx, true))
		s.hears(ann, "Your call will end in 10 seconds.")
	} else {
		listensOn(s.T, s.ctx, ann, time.Second)
		talk(s.T, s.ctx, ann, 0, bob, 1)
	}
	closedByNode(s.T, s.ctx, bob)
	closedByNode(s.T, s.ctx, ann)
	if !s.killing {
		s.hears(ann, "Your call has ended. Goodbye.")
	}
}

// The example's music is unreachable. SIPp is the second caller, who gives up.
func (s sdk) queueWithHold() {
	ann := s.call(0, "/incoming")
	waiting(s.T, s.ctx, s.steady, "acme-1", 1)
	second := sipp.Start(s.T, sipp.Caller{Target: s.steady.SIP(), Number: s.number("/incoming"), End: sipp.AwaitBye, Timeout: time.Minute})
	s.kill(ann)
	waiting(s.T, s.ctx, s.steady, "acme-1", 2)
	bob := s.call(1, "/agent")
	talk(s.T, s.ctx, ann, 0, bob, 1)
	must(s.T, second.HangUp())
	waiting(s.T, s.ctx, s.steady, "acme-1", 0)
	must(s.T, ann.Hangup(s.ctx))
	closedByNode(s.T, s.ctx, bob)
}

func (s sdk) supervision() {
	ann, agent := s.call(0, "/caller"), s.call(1, "/agent")
	talk(s.T, s.ctx, ann, 0, agent, 1)
	supervisor := s.call(2, "/supervisor")
	hearsExactly(s.T, s.ctx, supervisor, 3, 0, 1)
	s.kill(ann)
	listensOn(s.T, s.ctx, ann, time.Second)
	talk(s.T, s.ctx, ann, 0, agent, 1)
	calls := live(s.T, s.ctx, s.steady, "three are in", func(calls []v1.LiveCall) bool { return len(calls) == 3 && calls[2].ConferenceID != "" })
	monitor := s.run("conference-supervision/monitor.ts", calls[2].ID)
	s.prints("fork connected")
	hearsExactly(s.T, s.ctx, agent, 3, 0, 2)
	hearsExactly(s.T, s.ctx, ann, 3, 1)
	hearsExactly(s.T, s.ctx, ann, 3, 1, 2)
	if code, err := monitor.Wait(s.ctx); code != 0 {
		s.Errorf("the monitor has ended with %d: %v", code, err)
	}
	s.prints("fork closed after")
	hearsExactly(s.T, s.ctx, ann, 3, 1)
	for _, p := range []*baresip.Phone{ann, agent, supervisor} {
		must(s.T, p.Hangup(s.ctx))
	}
}

func (s sdk) commandsByREST() {
	bob, ann := s.called("15085551212"), s.call(0, "/incoming")
	talk(s.T, s.ctx, ann, 0, bob, 1)
	s.kill(ann)
	calls := live(s.T, s.ctx, s.steady, "both talk", func(calls []v1.LiveCall) bool { return len(calls) == 2 && calls[0].ConferenceID != "" })
	must(s.T, bob.Mute(s.ctx, true))
	for _, path := range []string{"mute", "start-recording"} {
		res, err := http.Post("http://127.0.0.1:3000/api/"+path, "application/json", strings.NewReader(`{"status":"mute","callSid":"`+calls[0].ID+`"}`))
		must(s.T, err)
		if res.Body.Close() != nil || res.StatusCode != http.StatusOK {
			s.Fatalf("%s: %s", path, res.Status)
		}
	}
	s.hears(ann, "Recording has started.")
	hearsExactly(s.T, s.ctx, bob, 1)
	must(s.T, bob.Hangup(s.ctx))
	s.prints("Call ended")
	closedByNode(s.T, s.ctx, ann)
}

func (s sdk) recording() {
	before := len(recordings(s.T, s.ctx, s.steady))
	bob, ann := s.called("15085551212"), s.call(0, "/")
	s.prints("Starting recording")
	talk(s.T, s.ctx, ann, 0, bob, 1)
	listensOn(s.T, s.ctx, ann, 3*time.Second)
	s.kill(ann)
	listensOn(s.T, s.ctx, ann, 3*time.Second)
	talk(s.T, s.ctx, ann, 0, bob, 1)
	must(s.T, ann.Hangup(s.ctx))
	closedByNode(s.T, s.ctx, bob)
	if s.killing {
		must(s.T, s.taker.Restart(s.ctx))
	}
	segments := len(recordings(s.T, s.ctx, s.steady)[before].Segments) // two if the killed node has recorded
	if mixes, _ := download(s.T, s.ctx, s.steady, finished(s.T, s.ctx, s.steady, before, segments)); !has(mixes[segments-1], 0) || !has(mixes[segments-1], 1) {
		s.Error("the recording has not both of them")
	}
}
