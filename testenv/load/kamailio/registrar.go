package kamailio

import (
	"context"
	_ "embed"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"github.com/prometheus/procfs"

	"github.com/conclave-voice/conclave/testenv/child"
	"github.com/conclave-voice/conclave/testenv/load/fleet"
)

//go:embed registrar.cfg
var config []byte

// Registrar is a running Kamailio.
type Registrar struct {
	dir  string
	cmd  *exec.Cmd
	done chan error
}

// Start runs Kamailio on a CPU (below 0: any) with the users of a fleet, and waits until it answers. Stop it.
func Start(ctx context.Context, cpu int, address netip.AddrPort, users int) (*Registrar, error) {
	if _, err := exec.LookPath("kamailio"); err != nil {
		return nil, fmt.Errorf("%w: install the package kamailio", err)
	}
	dir, err := os.MkdirTemp("", "conclave-load-kamailio-")
	if err != nil {
		return nil, fmt.Errorf("make a directory for Kamailio: %w", err)
	}
	file := filepath.Join(dir, "registrar.cfg")
	args := []string{"kamailio", "-f", file, "-DD", "-E", "-m", "512", "-Y", dir, "-w", dir, "-l", "udp:" + address.String(),
		"-A", fmt.Sprint("USERS=", users), "-A", "PASSWORD=" + strconv.Quote(fleet.Password)}
	if cpu >= 0 {
		args = append([]string{"taskset", "-c", strconv.Itoa(cpu)}, args...)
	}
	r := &Registrar{dir: dir, cmd: exec.Command(args[0], args[1:]...), done: make(chan error, 1)}
	r.cmd.Stderr = os.Stderr
	if err = os.WriteFile(file, config, 0o600); err == nil {
		err = child.Start(r.cmd, r.cmd.Start, func(err error) { r.done <- err })
	}
	if err != nil {
		os.RemoveAll(dir)
		return nil, fmt.Errorf("start Kamailio: %w", err)
	}
	for deadline := time.Now().Add(20 * time.Second); ; time.Sleep(100 * time.Millisecond) {
		if err = ping(address); err == nil {
			return r, nil
		}
		if ctx.Err() != nil || time.Now().After(deadline) {
			r.Stop()
			return nil, fmt.Errorf("wait for Kamailio: %w", err)
		}
	}
}

func ping(address netip.AddrPort) error {
	const options = "OPTIONS sip:ready SIP/2.0\r\nVia: SIP/2.0/UDP 127.0.0.1;branch=z9hG4bK1\r\nFrom: <sip:phone0@ready>;tag=1\r\n" +
		"To: <sip:phone0@ready>\r\nCall-ID: ready\r\nCSeq: 1 OPTIONS\r\nContent-Length: 0\r\n\r\n"
	conn, err := net.Dial("udp", address.String())
	if err != nil {
		return err
	}
	defer conn.Close()
	if err = conn.SetDeadline(time.Now().Add(time.Second)); err == nil {
		_, err = conn.Write([]byte(options))
	}
	if err == nil {
		_, err = conn.Read(make([]byte, 1))
	}
	return err
}

// CPU returns the CPU time of all its processes.
func (r *Registrar) CPU(context.Context) (total time.Duration, err error) {
	all, err := procfs.AllProcs()
	for _, p := range all {
		if stat, err := p.Stat(); err == nil && (stat.PID == r.cmd.Process.Pid || stat.PPID == r.cmd.Process.Pid) {
			total += time.Duration(stat.CPUTime() * float64(time.Second))
		}
	}
	return total, err
}

// Stop ends Kamailio.
func (r *Registrar) Stop() {
	_ = r.cmd.Process.Signal(syscall.SIGTERM) // or it has ended
	<-r.done
	os.RemoveAll(r.dir)
}
