package baresip

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// Phone is a running baresip. One goroutine at a time may call its methods; [Phone.Events] and those that read recordings are safe for
// concurrent use.
type Phone struct {
	options    Options
	ports      ports
	process    *process.Process
	control    *control
	recordings string // directory
	muted      bool
	found      place // by HearsSaid

	mu   sync.Mutex
	next int // of the events that Await has not passed yet
}

// PID returns the phone's process ID.
func (p *Phone) PID() int { return p.process.PID() }

// Start starts a phone and returns when it can be used. It ends with the test.
func Start(t testing.TB, o Options) *Phone {
	t.Helper()
	tools.Need(t, tools.Baresip)
	if o.Camera != "" {
		tools.NeedFile(t, "/usr/lib/baresip/modules/avfilter.so", "baresip-ffmpeg")
	}
	o = o.withDefaults()
	first := loopback.Ports(t, 4+rtpPorts)
	p := &Phone{options: o, ports: ports{sip: first, control: first + 2, rtp: first + 4}}
	dir, err := os.MkdirTemp(t.ArtifactDir(), o.Name+"-")
	if err != nil {
		t.Fatalf("making a directory for %s: %v", o.Name, err)
	}
	p.recordings = filepath.Join(dir, "heard")
	p.writeConfiguration(t, dir)

	p.process = process.Start(t, process.Command{Name: filepath.Base(dir), Path: tools.Baresip.Program,
		Args: []string{"-f", dir, "-v", "-s"}, Dir: dir, Env: []string{"HOME=" + dir}, In: o.In})
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	err = p.process.Poll(ctx, func() (err error) {
		p.control, err = connect(ctx, o.In, loopback.Address(p.ports.control))
		return err
	})
	if err != nil {
		t.Fatalf("%s cannot be controlled: %v", o.Name, err)
	}
	t.Cleanup(p.control.close)
	if err := p.paint(ctx); err != nil {
		t.Fatalf("the camera of %s: %v", o.Name, err)
	}
	return p
}

func (p *Phone) writeConfiguration(t testing.TB, dir string) {
	t.Helper()
	const voice = "voice.wav"
	if err := p.options.voice(t).WriteWAV(filepath.Join(dir, voice)); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(p.recordings, 0o755); err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string]string{
		"config":   p.options.configuration(p.ports, voice, filepath.Base(p.recordings)), // relative: baresip cuts paths at 127 bytes
		"accounts": p.options.account(p.ports),
		"contacts": p.options.contacts(),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatalf("configuring %s: %v", p.options.Name, err)
		}
	}
}

// Address is the HOST:PORT at which it can be called, by its Name.
func (p *Phone) Address() string {
	return net.JoinHostPort(p.options.Local, strconv.Itoa(p.ports.sip))
}

// Log returns its output so far, including the SIP trace.
func (p *Phone) Log() string {
	content, err := os.ReadFile(p.process.Log())
	if err != nil {
		return err.Error()
	}
	return string(content)
}

// Name is the user part of its address.
func (p *Phone) Name() string { return p.options.Name }

// Dial begins a call to a number at HOST:PORT.
func (p *Phone) Dial(ctx context.Context, number, target string) error {
	uri := "sip:" + number + "@" + target
	if t := p.options.transport(); t != "udp" {
		uri += ";transport=" + t
	}
	_, err := p.control.command(ctx, "dial", uri)
	return err
}

// Call dials and waits until the call is answered. The error of a refused call
// has the status and phrase.
func (p *Phone) Call(ctx context.Context, number, target string) error {
	if err := p.Dial(ctx, number, target); err != nil {
		return err
	}
	return p.Answered(ctx)
}

// Answered waits until a call that was begun or has come in is established.
func (p *Phone) Answered(ctx context.Context) error {
	event, err := p.Await(ctx, Established, Closed)
	if err == nil && event.Type == Closed {
		err = fmt.Errorf("%s: %w: %s", p.options.Name, errNoCall, event.Param)
	}
	return err
}

// Closed waits for the end of a call and returns why it ended, in the words of
// baresip.
func (p *Phone) Closed(ctx context.Context) (string, error) {
	event, err := p.Await(ctx, Closed)
	if err == nil {
		err = p.paint(ctx)
	}
	return event.Param, err
}

// Await returns the next event of one of the types, beginning after the last
// that it returned.
func (p *Phone) Await(ctx context.Context, types ...EventType) (Event, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	event, next, err := p.control.await(ctx, p.next, types...)
	p.next = next
	if err != nil {
		err = fmt.Errorf("%s: %w", p.options.Name, err)
	}
	return event, err
}

// Events returns all events since the start.
func (p *Phone) Events() []Event {
	p.control.mu.Lock()
	defer p.control.mu.Unlock()
	return slices.Clone(p.control.events)
}

// keyTime is a fast typist's interval between digits. baresip holds each digit until the next one or the release.
const keyTime = 120 * time.Millisecond

// SendDigits sends DTMF digits (0-9, *, #) in order.
func (p *Phone) SendDigits(ctx context.Context, digits string) error {
	for _, digit := range digits {
		for _, code := range []string{string(digit), keyRelease} {
			if _, err := p.control.command(ctx, "sndcode", code); err != nil {
				return fmt.Errorf("keying: %w", err)
			}
			if err := pace(ctx, keyTime); err != nil {
				return fmt.Errorf("keying: %w", err)
			}
		}
	}
	return nil
}

// keyRelease is the key code by which baresip knows that a key was let go.
const keyRelease = "\x04"

// pace sleeps, to imitate a person's speed.
func pace(ctx context.Context, d time.Duration) error {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Hold puts the call on hold by a re-INVITE. Later audio goes to a new recording.
func (p *Phone) Hold(ctx context.Context) error { return p.sendCommand(ctx, "hold") }

// Resume ends the hold.
func (p *Phone) Resume(ctx context.Context) error { return p.sendCommand(ctx, "resume") }

// Hangup ends the call.
func (p *Phone) Hangup(ctx context.Context) error { return p.sendCommand(ctx, "hangup") }

// Accept takes an incoming call.
func (p *Phone) Accept(ctx context.Context) error { return p.sendCommand(ctx, "accept") }

// Transfer asks the other side to call somebody else instead, by REFER.
func (p *Phone) Transfer(ctx context.Context, uri string) error {
	_, err := p.control.command(ctx, "transfer", uri)
	return err
}

// Replaces returns the Replaces parameter for a Refer-To URI that names the call that the phone has made last. This version of
// baresip has no command for an attended transfer, but sends any URI.
func (p *Phone) Replaces() (string, error) {
	acks := sentACK.FindAllStringSubmatch(p.Log(), -1)
	if len(acks) == 0 {
		return "", fmt.Errorf("%s has made no call", p.options.Name)
	}
	last := acks[len(acks)-1]
	return "Replaces=" + url.QueryEscape(last[3]+";to-tag="+last[1]+";from-tag="+last[2]), nil
}

// sentACK matches the tags and the Call-ID of an ACK, in the order in which baresip writes them.
var sentACK = regexp.MustCompile(`ACK sip:.*\n(?:.+\n)*?To:.*;tag=(\S+)\s+From:.*;tag=(\S+)\s+Call-ID: (\S+)`)

func (p *Phone) sendCommand(ctx context.Context, command string) error {
	_, err := p.control.command(ctx, command, "")
	return err
}

// Mute turns the microphone off or on; RTP continues.
func (p *Phone) Mute(ctx context.Context, on bool) error {
	if p.muted == on {
		return nil
	}
	answer, err := p.control.command(ctx, "mute", "")
	if err != nil {
		return err
	}
	p.muted = strings.Contains(answer, "call muted")
	if p.muted != on {
		return fmt.Errorf("asked to mute (%v), %s says %q", on, p.options.Name, answer)
	}
	return nil
}

// Kill ends it at once, with no BYE, as a dead battery does.
func (p *Phone) Kill() { p.process.Kill() }

// Stop hangs up all calls and ends it.
func (p *Phone) Stop(ctx context.Context) error {
	told := p.sendCommand(ctx, "quit") // an error if it has ended before its answer was out
	code, err := p.process.Wait(ctx)
	if err != nil {
		return errors.Join(told, err)
	}
	if code != 0 {
		return fmt.Errorf("%s ended with code %d: %s", p.options.Name, code, p.process.Tail(10))
	}
	return nil
}

// AwaitRegistered waits until the phone has registered, which may precede its control connection.
func (p *Phone) AwaitRegistered(ctx context.Context) error {
	return p.process.Poll(ctx, func() error {
		told, err := p.control.command(ctx, "reginfo", "")
		if err == nil && !strings.Contains(told, "OK") {
			err = fmt.Errorf("%s is not registered: %s", p.options.Name, told)
		}
		return err
	})
}
