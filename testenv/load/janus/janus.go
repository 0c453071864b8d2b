package janus

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"github.com/prometheus/procfs"

	"github.com/conclave-voice/conclave/testenv/child"
)

// Bridge is a running Janus.
type Bridge struct {
	client       *http.Client
	api, session string // URLs
	rooms        map[int]bool
	dir          string
	cmd          *exec.Cmd
	done         chan error
}

// httpSettings put the API at a port of loopback.
const httpSettings = "general: { http = true; base_path = \"/janus\"; ip = \"127.0.0.1\"; port = %d }\n"

// Start starts the program janus on a processor (below 0: any), with its API at a port of loopback. Stop it.
func Start(ctx context.Context, cpu int, port uint16) (*Bridge, error) {
	return launch(ctx, cpu, port, map[string]string{
		"janus.jcfg":                    "general: { session_timeout = 0; debug_level = 3 }\n",
		"janus.plugin.audiobridge.jcfg": "general: { local_ip = \"127.0.0.1\"; rtp_port_range = \"30000-59999\" }\n",
	})
}

// launch starts Janus with configuration files, by name.
func launch(ctx context.Context, cpu int, port uint16, settings map[string]string) (*Bridge, error) {
	settings["janus.transport.http.jcfg"] = fmt.Sprintf(httpSettings, port)
	if _, err := exec.LookPath("janus"); err != nil {
		return nil, fmt.Errorf("%w: install the package janus", err)
	}
	dir, err := os.MkdirTemp("", "conclave-load-janus-")
	if err != nil {
		return nil, fmt.Errorf("make a directory for Janus: %w", err)
	}
	b := &Bridge{client: &http.Client{Transport: &http.Transport{}}, rooms: map[int]bool{}, dir: dir, done: make(chan error, 1)}
	if err := b.start(cpu, settings); err != nil {
		os.RemoveAll(dir)
		return nil, fmt.Errorf("start Janus: %w", err)
	}
	b.api = fmt.Sprintf("http://%s/janus", netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), port))
	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(100 * time.Millisecond) {
		if b.session, err = b.make(ctx, b.api, object{"janus": "create"}); err == nil {
			return b, nil
		}
		if ctx.Err() != nil || time.Now().After(deadline) {
			b.Stop()
			return nil, fmt.Errorf("wait for Janus: %w", err)
		}
	}
}

func (b *Bridge) start(cpu int, settings map[string]string) error {
	for name, text := range settings {
		if err := os.WriteFile(filepath.Join(b.dir, name), []byte(text), 0o600); err != nil {
			return err
		}
	}
	args := []string{"janus", "--configs-folder", b.dir, "--config", filepath.Join(b.dir, "janus.jcfg")}
	if cpu >= 0 {
		args = append([]string{"taskset", "-c", strconv.Itoa(cpu)}, args...)
	}
	b.cmd = exec.Command(args[0], args[1:]...)
	return child.Start(b.cmd, b.cmd.Start, func(err error) { b.done <- err })
}

// Usage is the processor time that Janus has had, and its resident memory in octets.
func (b *Bridge) Usage() (cpu time.Duration, memory int64, err error) {
	process, err := procfs.NewProc(b.cmd.Process.Pid)
	var stat procfs.ProcStat
	if err == nil {
		stat, err = process.Stat()
	}
	if err != nil {
		return 0, 0, fmt.Errorf("look at the process of Janus: %w", err)
	}
	return time.Duration(stat.CPUTime() * float64(time.Second)), int64(stat.ResidentMemory()), nil
}

// Stop ends Janus with all its calls.
func (b *Bridge) Stop() {
	_ = b.cmd.Process.Kill() // or it has ended
	<-b.done
	b.client.CloseIdleConnections()
	os.RemoveAll(b.dir)
}
