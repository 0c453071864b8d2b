package rtpengine

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/procfs"

	"github.com/conclave-voice/conclave/testenv/child"
	"github.com/conclave-voice/conclave/testenv/load/codecs"
)

// Proxy is a running rtpengine.
type Proxy struct {
	codec   codecs.Codec
	control net.Conn
	cookie  int
	callees map[int]uint16 // the port for the second party of each call
	cmd     *exec.Cmd
	done    chan error
}

// Start starts rtpengine on a CPU (below 0: any), with its control protocol at a port of loopback. It must be stopped.
func Start(ctx context.Context, cpu int, port uint16, codec codecs.Codec) (*Proxy, error) {
	if _, err := exec.LookPath("rtpengine"); err != nil {
		return nil, fmt.Errorf("%w: install the package rtpengine-daemon", err)
	}
	address := fmt.Sprint("127.0.0.1:", port)
	control, err := net.Dial("udp4", address)
	if err != nil {
		return nil, fmt.Errorf("open a control socket for rtpengine: %w", err)
	}
	args := []string{"rtpengine", "--config-file=none", "--foreground", "--log-stderr", "--log-level=3", "--table=-1", "--num-threads=1",
		"--interface=127.0.0.1", "--listen-ng=" + address, "--port-min=30000", "--port-max=59999"}
	if cpu >= 0 {
		args = append([]string{"taskset", "-c", strconv.Itoa(cpu)}, args...)
	}
	p := &Proxy{codec: codec, control: control, callees: map[int]uint16{}, cmd: exec.Command(args[0], args[1:]...), done: make(chan error, 1)}
	if err := child.Start(p.cmd, p.cmd.Start, func(err error) { p.done <- err }); err != nil {
		control.Close()
		return nil, fmt.Errorf("start rtpengine: %w", err)
	}
	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(100 * time.Millisecond) {
		if _, err = p.request("command", "ping"); err == nil {
			return p, nil
		}
		if ctx.Err() != nil || time.Now().After(deadline) {
			p.Stop()
			return nil, fmt.Errorf("wait for rtpengine: %w", err)
		}
	}
}

// Join returns the port that a party sends to. The first party sets up the whole call, so the second must have the next IP address.
func (p *Proxy) Join(_ context.Context, call int, party netip.AddrPort) (port uint16, err error) {
	if port, second := p.callees[call]; second {
		return port, nil
	}
	if p.callees[call], err = p.negotiate(call, party, "command", "offer"); err != nil {
		return 0, err
	}
	return p.negotiate(call, netip.AddrPortFrom(party.Addr().Next(), party.Port()), "command", "answer", "to-tag", "callee")
}

// negotiate submits one party's SDP, and returns the port for the other party.
func (p *Proxy) negotiate(call int, party netip.AddrPort, fields ...string) (port uint16, err error) {
	sdp := fmt.Sprintf("v=0\r\no=- 1 1 IN IP4 %[1]s\r\ns=-\r\nc=IN IP4 %[1]s\r\nt=0 0\r\nm=audio %[2]d RTP/AVP %[3]d\r\na=rtpmap:%[3]d %[4]s\r\n",
		party.Addr(), party.Port(), p.codec.PayloadType, p.codec.Map())
	response, err := p.request(append(fields, "call-id", strconv.Itoa(call), "from-tag", "caller", "sdp", sdp)...)
	if err == nil {
		_, media, _ := strings.Cut(response, "m=audio ")
		_, err = fmt.Sscan(media, &port)
	}
	if err != nil {
		return 0, fmt.Errorf("set up call %d at rtpengine: %w; response %q", call, err, response)
	}
	return port, nil
}

// request sends keys and values as a bencoded dictionary.
func (p *Proxy) request(fields ...string) (response string, err error) {
	p.cookie++
	message := fmt.Appendf(nil, "%d d", p.cookie)
	for _, f := range fields {
		message = fmt.Appendf(message, "%d:%s", len(f), f)
	}
	_ = p.control.SetDeadline(time.Now().Add(10 * time.Second)) // the socket is open
	if _, err := p.control.Write(append(message, 'e')); err != nil {
		return "", err
	}
	b := make([]byte, 4096)
	n, err := p.control.Read(b)
	return string(b[:n]), err
}

// Usage returns the CPU time of rtpengine, and its resident memory in bytes.
func (p *Proxy) Usage() (cpu time.Duration, memory int64, err error) {
	process, err := procfs.NewProc(p.cmd.Process.Pid)
	var stat procfs.ProcStat
	if err == nil {
		stat, err = process.Stat()
	}
	if err != nil {
		return 0, 0, fmt.Errorf("read the resource usage of rtpengine: %w", err)
	}
	return time.Duration(stat.CPUTime() * float64(time.Second)), int64(stat.ResidentMemory()), nil
}

// Stop ends rtpengine with all its calls.
func (p *Proxy) Stop() {
	_ = p.cmd.Process.Kill() // or it has ended
	<-p.done
	p.control.Close()
}
