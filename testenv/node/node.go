package node

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/selfsigned"
)

// Options say how to start a node. The zero value is "conclave dev" as a user gets it.
type Options struct {
	Name    string   // of its log; default "node"
	Command []string // before the flags; default "dev"
	Flags   []string // after --data, --sip, --http and --rtp
	Env     []string // NAME=value
	Token   string   // that Command and Read use; the node asks for none on "dev"

	In       *netns.Namespace // where it runs; nil: where the test does
	IPv6     bool             // it takes calls by IPv6 too: see SIP6
	TLS      bool             // and by TLS: see SIPTLS. Only conclave dev needs no certificate for it
	HTTPS    bool             // its API and pages have a certificate that it has signed itself
	DataDir  string           // default a directory that is removed with the test
	RTPPorts int              // how many; default 200, at most 500
	Package  string           // the program, from the module's root; default ./cmd/conclave
	Path     string           // a built program to run instead, such as an older release
	Several  bool             // other nodes run beside it: see RaceSeveral
	Faulty   bool             // has the injected bugs that Env selects: see Faulty
}

// Node is a node that runs, or has run and may be started again.
type Node struct {
	t       testing.TB
	options Options
	path    string
	cli     string // the program for Command. With the race detector, each command would take three times as long
	sip     int
	http    int
	rtp     int
	cert    string // of the API; empty: it has none
	client  *http.Client
	process *process.Process
}

// Start builds the program if need be and starts it. The node may not be ready
// yet: see [Node.WaitReady]. It is killed when the test ends.
func Start(t testing.TB, o Options) *Node {
	t.Helper()
	o = o.withDefaults(t)
	path, err := variant{o.Package, Race && !o.Several || RaceSeveral(), o.Faulty}.build()
	if err != nil {
		t.Fatal(err)
	}
	cli := path
	if !raceBuild { // otherwise it would need a build of its own
		cli = built(t, variant{o.Package, false, o.Faulty})
	}
	ports := loopback.Ports(t, 4)
	n := &Node{t: t, options: o, path: cmp.Or(o.Path, path), cli: cmp.Or(o.Path, cli),
		sip: ports, http: ports + 2, rtp: loopback.Ports(t, o.RTPPorts),
		client: &http.Client{Transport: &http.Transport{DialContext: o.In.DialContext, DisableKeepAlives: true}, Timeout: 5 * time.Second}}
	if o.HTTPS {
		n.cert = filepath.Join(t.TempDir(), "api.crt")
		selfsigned.WriteNamed(t, n.cert, n.cert+".key", time.Now().AddDate(1, 0, 0))
		n.client.Transport.(*http.Transport).TLSClientConfig = &tls.Config{InsecureSkipVerify: true}
	}
	n.start()
	return n
}

func (o Options) withDefaults(t testing.TB) Options {
	if o.Name == "" {
		o.Name = "node"
	}
	if o.Command == nil {
		o.Command = []string{"dev"}
	}
	if o.DataDir == "" {
		o.DataDir = t.TempDir()
	}
	if o.RTPPorts == 0 {
		o.RTPPorts = 200
	}
	if o.Package == "" {
		o.Package = program
	}
	return o
}

func (n *Node) start() {
	n.t.Helper()
	// Runs after the process's own cleanup, which kills it.
	n.t.Cleanup(n.checkLog)
	sip := n.SIP()
	if n.options.IPv6 {
		sip += "," + n.SIP6()
	}
	args := append([]string{}, n.options.Command...)
	args = append(args,
		"--data", n.options.DataDir,
		"--sip", sip,
		"--http", loopback.Address(n.http),
		"--rtp", fmt.Sprintf("%d-%d", n.rtp, n.rtp+n.options.RTPPorts-1))
	if n.options.TLS {
		args = append(args, "--sip-tls", strconv.Itoa(n.sip+1))
	}
	if n.cert != "" {
		args = append(args, "--tls-cert", n.cert, "--tls-key", n.cert+".key")
	}
	// Nodes and callers share one machine, on which audio is late at times, and the database too.
	env := []string{"CONCLAVE_MAX_MEDIA_LOAD=0", "CONCLAVE_LOAD_RELIEF=false", "CONCLAVE_STORE_PATIENCE=3s"}
	if os.Getenv(DefaultsVariable) != "" {
		env = nil
	}
	n.process = process.Start(n.t, process.Command{
		Name: n.options.Name, Path: n.path, Args: append(args, n.options.Flags...), In: n.options.In,
		Env: append(env, n.options.Env...)})
}

// SIP is the HOST:PORT of SIP over UDP and TCP.
func (n *Node) SIP() string { return loopback.Address(n.sip) }

// SIPTLS is the HOST:PORT of SIP over TLS.
func (n *Node) SIPTLS() string { return loopback.Address(n.sip + 1) }

// SIP6 is the HOST:PORT of SIP by IPv6.
func (n *Node) SIP6() string { return net.JoinHostPort(net.IPv6loopback.String(), strconv.Itoa(n.sip)) }

// RTP is the first and the last of its ports for RTP.
func (n *Node) RTP() (first, last int) { return n.rtp, n.rtp + n.options.RTPPorts - 1 }

// API is the base URL of the HTTP API, without a slash at its end.
func (n *Node) API() string {
	if n.cert != "" {
		return "https://" + loopback.Address(n.http)
	}
	return "http://" + loopback.Address(n.http)
}

// Token is the one that commands use.
func (n *Node) Token() string { return n.options.Token }

// Certificate returns the file with that of HTTPS, or "".
func (n *Node) Certificate() string { return n.cert }

// DataDir is the directory with what the node keeps.
func (n *Node) DataDir() string { return n.options.DataDir }

// PID is the node's process id.
func (n *Node) PID() int { return n.process.PID() }

// WaitReady waits until /readyz answers 200.
func (n *Node) WaitReady(ctx context.Context) error {
	err := n.process.Poll(ctx, func() error {
		_, err := n.get(ctx, "/readyz")
		return err
	})
	if err != nil {
		return fmt.Errorf("%s is not ready: %w", n.options.Name, err)
	}
	return nil
}

// Kill9 kills the node at once, as a crash does.
func (n *Node) Kill9() { n.process.Kill() }

// Stop sends SIGTERM and waits for the end; another exit code than 0 is an error.
func (n *Node) Stop(ctx context.Context) error {
	code, err := n.process.Stop(ctx)
	if err == nil && code != 0 {
		err = fmt.Errorf("exit code %d; its last words:\n%s", code, n.process.Tail(15))
	}
	if err != nil {
		return fmt.Errorf("stopping %s: %w", n.options.Name, err)
	}
	return nil
}

// Restart starts a node that has ended again, with its ports and data, and waits
// until it is ready.
func (n *Node) Restart(ctx context.Context) error {
	if err := n.StartAgain(); err != nil {
		return err
	}
	return n.WaitReady(ctx)
}

// Upgrade stops the node, and restarts it with the program at a path.
func (n *Node) Upgrade(ctx context.Context, path string) error {
	if err := n.Stop(ctx); err != nil {
		return err
	}
	n.path, n.cli = path, path
	return n.Restart(ctx)
}

// StartAgain is Restart without the wait, for a node that will not be ready.
func (n *Node) StartAgain() error {
	if n.process.Running() {
		return errors.New("restarting " + n.options.Name + ": it still runs: stop or kill it first")
	}
	n.start()
	return nil
}

// Running reports whether the node has not ended.
func (n *Node) Running() bool { return n.process.Running() }

// Log returns all that the node has logged since its first start.
func (n *Node) Log() string {
	content, err := os.ReadFile(n.process.Log())
	if err != nil {
		return err.Error()
	}
	return string(content)
}

// AwaitLog waits until the log has a text.
func (n *Node) AwaitLog(ctx context.Context, text string) error {
	return n.process.Poll(ctx, func() error {
		if !strings.Contains(n.Log(), text) {
			return fmt.Errorf("the log has no %q", text)
		}
		return nil
	})
}

// faults are the beginnings of what Go writes about a wrong program.
var faults = []string{"WARNING: DATA RACE", "panic:", "fatal error:", "concurrent map"}

// checkLog fails the test for a node that went wrong unnoticed.
func (n *Node) checkLog() {
	log := n.Log()
	for _, fault := range faults {
		if at := strings.Index(log, fault); at >= 0 {
			n.t.Errorf("%s: its log %s has %q:\n%s", n.options.Name, filepath.Base(n.process.Log()), fault,
				log[at:min(len(log), at+3000)])
			return
		}
	}
}
