package linphone

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tone"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// Options configure a phone.
type Options struct {
	Name string           // user part of its address, and of its log's name; default "linphone"
	In   *netns.Namespace // where it runs; nil: where the test does
	Tone float64          // frequency in Hz of the sine that it sends, at -20 dBFS; 0: silence
	// ICE makes it offer candidates and RTP/AVPF, like desktop Linphone.
	ICE bool
	// Encryption is the required media encryption: "srtp" or "dtls"; default none.
	Encryption string
	// Registrar is the HOST:PORT at which it registers Name, with ";transport=tcp" or ";transport=tls" unless UDP; default none. It
	// accepts any certificate.
	Registrar, Password string
	// Colleague is a user at the Registrar. The phone then publishes its presence, and watches that user's.
	Colleague string
	// Push has the parameters of RFC 8599 for its Contact, such as "pn-provider=fcm;pn-prid=1".
	Push string
	// SetupURL is that of its remote configuration, in place of a Registrar. CA is the file with which it verifies that server.
	SetupURL, CA string
}

// talkTime is the length of the audio that it sends.
const talkTime = 3 * time.Minute

// Phone is a linphonec that runs. Its methods may be called by one goroutine at a time.
type Phone struct {
	name       string
	dir        string
	process    *process.Process
	commands   *os.File // its standard input
	read       int      // output consumed by awaitOutput
	recordings int
	remote     bool // it has a SetupURL
}

// Start starts a phone. It ends with the test.
func Start(t testing.TB, o Options) *Phone {
	t.Helper()
	tools.Need(t, tools.Linphone)
	if o.Name == "" {
		o.Name = "linphone"
	}
	dir, err := os.MkdirTemp(t.ArtifactDir(), o.Name+"-")
	if err != nil {
		t.Fatalf("making a directory for %s: %v", o.Name, err)
	}
	p := &Phone{name: o.Name, dir: dir, remote: o.SetupURL != ""}
	voice := tone.Silence(8000, talkTime)
	if o.Tone != 0 {
		voice = tone.Sine(8000, o.Tone, -20, talkTime)
	}
	err = errors.Join(
		voice.WriteWAV(p.file("voice.wav")),
		os.WriteFile(p.file("linphonerc"), []byte(o.configuration(loopback.Ports(t, 8))), 0o600),
		// Without its database it starts and cannot call.
		os.MkdirAll(p.file(".local/share/linphone"), 0o755))
	if err != nil {
		t.Fatalf("configuring %s: %v", o.Name, err)
	}
	input, commands, err := os.Pipe()
	if err != nil {
		t.Fatalf("starting %s: %v", o.Name, err)
	}
	defer input.Close() // the child has its own copy
	t.Cleanup(func() { commands.Close() })
	p.commands = commands
	p.process = process.Start(t, process.Command{Name: filepath.Base(dir), Path: tools.Linphone.Program, Stdin: input, In: o.In,
		Args: []string{"-c", p.file("linphonerc"), "-d", "6", "-l", p.file("trace.log")}, Env: []string{"HOME=" + dir, "TERM=dumb"}})
	if err := p.send("soundcard use files", "play "+p.file("voice.wav")); err != nil {
		t.Fatal(err)
	}
	return p
}

// configuration returns the minimal configuration for parallel tests.
func (o Options) configuration(port int) string {
	lines := []string{
		"[sip]", "contact=sip:" + o.Name + "@unknown-host",
		fmt.Sprintf("sip_port=%d", port), fmt.Sprintf("sip_tcp_port=%d", port), fmt.Sprintf("sip_tls_port=%d", port+1),
		"verify_server_certs=0", "verify_server_cn=0", "media_encryption=" + cmp.Or(o.Encryption, "none"), fmt.Sprint("media_encryption_mandatory=", min(len(o.Encryption), 1)),
		"default_proxy=0",
		"[rtp]", fmt.Sprintf("audio_rtp_port=%d", port+2), fmt.Sprintf("video_rtp_port=%d", port+4), fmt.Sprintf("text_rtp_port=%d", port+6),
	}
	if o.ICE {
		lines = append(lines, "avpf=1", "[net]", "firewall_policy=ice")
	}
	if o.SetupURL != "" {
		lines = append(lines, "[misc]", "config-uri="+o.SetupURL, "[sip]", "root_ca="+o.CA,
			"[video]", "capture=0", "display=0", "automatically_initiate=0")
	}
	if o.Registrar != "" {
		host, _, _ := strings.Cut(o.Registrar, ":")
		lines = append(lines, "[proxy_0]", "reg_proxy=<sip:"+o.Registrar+">", "reg_route=<sip:"+o.Registrar+";lr>", "reg_identity=sip:"+o.Name+"@"+host, "reg_sendregister=1",
			fmt.Sprint("publish=", min(len(o.Colleague), 1)),
			"contact_uri_parameters="+o.Push,
			"[auth_info_0]", "username="+o.Name, "passwd="+o.Password)
		if o.Colleague != "" {
			lines = append(lines, "[friend_0]", "url=<sip:"+o.Colleague+"@"+host+">", "pol=accept", "subscribe=1")
		}
	}
	return strings.Join(lines, "\n") + "\n"
}

func (p *Phone) file(name string) string { return filepath.Join(p.dir, name) }

// Kill ends the phone without unregistering, as a mobile's system does.
func (p *Phone) Kill() { p.process.Kill() }

// Freeze suspends the phone, whose connections stay open.
func (p *Phone) Freeze() error { return p.process.Signal(syscall.SIGSTOP) }

// Thaw undoes Freeze.
func (p *Phone) Thaw() error { return p.process.Signal(syscall.SIGCONT) }

// Trace returns the path of the full log, including SIP messages.
func (p *Phone) Trace() string { return p.file("trace.log") }

// linphonec's messages about its call.
const (
	talks       = "Media streams established"
	connected   = " connected."
	paused      = "is now paused"
	transferred = "has been transfered"
	ended       = " ended ("
	failed      = " error."
)

// Call calls a number at a node (HOST:PORT) and returns when both can talk.
func (p *Phone) Call(ctx context.Context, number, node string) error {
	return p.talk(ctx, "call sip:"+number+"@"+node)
}

// CallAndWait is Call with a function that runs while the call is not answered.
func (p *Phone) CallAndWait(ctx context.Context, number, node string, ringing func() error) error {
	return p.recorded(ctx, func() error {
		return errors.Join(p.send("call sip:"+number+"@"+node), ringing(), p.awaitOutput(ctx, connected), p.awaitOutput(ctx, talks))
	})
}

// Answer takes the call that dial makes, and returns when both can talk. linphonec crashes if it is told to record while it rings.
func (p *Phone) Answer(ctx context.Context, dial func() error) error {
	return p.recorded(ctx, func() error {
		if err := errors.Join(p.sendAndAwait(ctx, "autoanswer enable", "Auto answer enabled"), dial()); err != nil {
			return err
		}
		return p.awaitOutput(ctx, talks)
	})
}

// SendDigits sends DTMF, one digit a second, without waiting.
func (p *Phone) SendDigits(digits string) error { return p.send(digits) }

// Hold holds the call.
func (p *Phone) Hold(ctx context.Context) error { return p.sendAndAwait(ctx, "pause", paused) }

// Resume resumes a held call.
func (p *Phone) Resume(ctx context.Context) error { return p.talk(ctx, "resume") }

// Transfer makes a blind transfer of the call, and returns when the other side has reported success.
func (p *Phone) Transfer(ctx context.Context, uri string) error {
	return p.sendAndAwait(ctx, "transfer "+uri, transferred)
}

// TransferToCall begins an attended transfer. Calls are numbered from 1, in the order in which they began. Both then end.
func (p *Phone) TransferToCall(call, other int) error {
	return p.send(fmt.Sprintf("transfer %d --to-call %d", call, other))
}

// Message sends an instant message to a SIP URI. It does not wait for the response.
func (p *Phone) Message(uri, text string) error { return p.send("chat " + uri + " " + text) }

// Prints waits until the phone prints a text, such as a message or a colleague's presence, after those that were waited for before.
func (p *Phone) Prints(ctx context.Context, text string) error { return p.awaitOutput(ctx, text) }

// Hangup ends the call.
func (p *Phone) Hangup(ctx context.Context) error { return p.sendAndAwait(ctx, "terminate", ended) }

// Closed waits until the other side has ended the call.
func (p *Phone) Closed(ctx context.Context) error { return p.awaitOutput(ctx, ended) }

// talk sends a command that starts audio. That gets a new recording, because the sampling rate depends on the codec.
func (p *Phone) talk(ctx context.Context, command string) error {
	return p.recorded(ctx, func() error { return p.sendAndAwait(ctx, command, talks) })
}

func (p *Phone) recorded(ctx context.Context, begin func() error) error {
	if p.remote && p.recordings == 0 { // loading the configuration has reset the file
		if err := p.send("play " + p.file("voice.wav")); err != nil {
			return err
		}
	}
	p.recordings++
	if err := errors.Join(p.send("record "+p.recording()), begin()); err != nil {
		return err
	}
	return p.process.Poll(ctx, func() error {
		_, err := p.recordingRate()
		return err
	})
}

// send types commands.
func (p *Phone) send(commands ...string) error {
	if _, err := p.commands.WriteString(strings.Join(commands, "\n") + "\n"); err != nil {
		return fmt.Errorf("telling %s to %s: %w", p.name, commands[0], err)
	}
	return nil
}

// sendAndAwait types a command and waits for its output.
func (p *Phone) sendAndAwait(ctx context.Context, command, want string) error {
	if err := p.send(command); err != nil {
		return err
	}
	if err := p.awaitOutput(ctx, want); err != nil {
		return fmt.Errorf("%s: %w", command, err)
	}
	return nil
}

// awaitOutput waits until linphonec writes a text, after the previous match. It returns an error if the call fails or ends instead.
func (p *Phone) awaitOutput(ctx context.Context, want string) error {
	var over error
	err := p.process.Poll(ctx, func() error {
		content, err := os.ReadFile(p.process.Log())
		if err != nil {
			return err
		}
		for line := range strings.Lines(string(content[p.read:])) {
			if !strings.HasSuffix(line, "\n") {
				break
			}
			p.read += len(line)
			if strings.Contains(line, want) {
				return nil
			}
			if strings.Contains(line, ended) || strings.Contains(line, failed) {
				over = fmt.Errorf("%s: %s", p.name, strings.TrimSpace(line))
				return nil
			}
		}
		return fmt.Errorf("%s does not say %q", p.name, want)
	})
	return errors.Join(err, over)
}
