package kamailio

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"text/template"
	"time"

	_ "embed"

	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/selfsigned"
	"github.com/conclave-voice/conclave/testenv/tone"
	"github.com/conclave-voice/conclave/testenv/tools"
)

//go:embed kamailio.cfg
var configuration string

// Config is the carrier's contract with its customer.
type Config struct {
	Domain          string // in its certificate, and required in From
	User            string // that registers
	Login, Password string // of digest authentication
	Account         string // the required value of X-Account
	CustomerCA      string // file with the CA of the customer's certificates
	// Numbers has the SIP URIs of the subscribers' phones by number, with a plus sign. A call forks to all of a number's.
	Numbers map[string][]string
	// Announcement is the frequency in Hz of the tone that the customer hears from a branch's 183 until the answer.
	Announcement float64
}

// Carrier is a running carrier.
type Carrier struct {
	// Trunk is the HOST:PORT of SIP over TLS, for the customer.
	Trunk string
	// Subscribers is the HOST:PORT of SIP over UDP. Calls to it go to the customer's registered Contact.
	Subscribers string
	// Certificate is the file with its self-signed certificate.
	Certificate string

	proxy *process.Process
}

const (
	rtpPorts  = 100
	startTime = time.Minute
)

// Start starts a carrier, which ends with the test. If its programs are not installed the test is skipped, or fails if CI is set.
func Start(t testing.TB, c Config) *Carrier {
	t.Helper()
	tools.Need(t, tools.Kamailio, tools.RTPEngine)
	tools.NeedFile(t, "/usr/lib/*/kamailio/modules/tls.so", "kamailio-tls-modules")
	dir, port := t.TempDir(), loopback.Ports(t, 3)
	k := &Carrier{Trunk: loopback.Address(port), Subscribers: loopback.Address(port + 1), Certificate: filepath.Join(dir, "crt")}
	values := struct {
		Config
		*Carrier
		Key, Sound, Control string
	}{c, k, filepath.Join(dir, "key"), filepath.Join(dir, "announcement.wav"), loopback.Address(port + 2)}
	selfsigned.WriteFor(t, k.Certificate, values.Key, time.Now().AddDate(1, 0, 0), c.Domain)
	announcement := tone.Sine(8000, c.Announcement, -20, time.Minute)
	var text strings.Builder
	file := filepath.Join(dir, "kamailio.cfg")
	err := template.Must(template.New("").Parse(configuration)).Execute(&text, values)
	if err = errors.Join(err, os.WriteFile(file, []byte(text.String()), 0o600), announcement.WriteWAV(values.Sound)); err != nil {
		t.Fatalf("configuring Kamailio: %v", err)
	}

	ctx, cancel := context.WithTimeout(t.Context(), startTime)
	defer cancel()
	startGateway(t, ctx, values.Control, rtpPorts)
	k.proxy = startProxy(t, ctx, nil, file, k.Subscribers)
	return k
}

// startGateway runs rtpengine with its control protocol at an address, and so many ports for media.
func startGateway(t testing.TB, ctx context.Context, control string, ports int, flags ...string) *process.Process {
	t.Helper()
	rtp := loopback.Ports(t, ports)
	gateway := process.Start(t, process.Command{Name: "rtpengine", Path: tools.RTPEngine.Program, Args: append([]string{
		"--config-file=none", "--foreground", "--log-stderr", "--table=-1", "--num-threads=1", "--interface=127.0.0.1",
		"--listen-ng=" + control, fmt.Sprint("--port-min=", rtp), fmt.Sprint("--port-max=", rtp+ports-1),
	}, flags...)})
	// Kamailio disables a gateway that does not respond at the start.
	if err := gateway.Poll(ctx, func() error { return ask(nil, control, "1 d7:command4:pinge") }); err != nil {
		t.Fatal(err)
	}
	return gateway
}

// startProxy runs Kamailio with a configuration file, and waits until it responds at a UDP address. in may be nil.
func startProxy(t testing.TB, ctx context.Context, in *netns.Namespace, file, address string) *process.Process {
	t.Helper()
	dir := filepath.Dir(file)
	proxy := process.Start(t, process.Command{Name: "kamailio", Path: tools.Kamailio.Program, Dir: dir, In: in,
		Args: []string{"-f", file, "-DD", "-E", "-m", "64", "-Y", dir, "-w", dir}})
	const options = "OPTIONS sip:ready SIP/2.0\r\nVia: SIP/2.0/UDP 127.0.0.1;rport;branch=z9hG4bK1\r\nFrom: <sip:ready>;tag=1\r\n" +
		"To: <sip:ready>\r\nCall-ID: ready\r\nCSeq: 1 OPTIONS\r\nContent-Length: 0\r\n\r\n"
	if err := proxy.Poll(ctx, func() error { return ask(in, address, options) }); err != nil {
		t.Fatal(err)
	}
	return proxy
}

// ask sends a datagram, and returns an error unless a response comes soon.
func ask(in *netns.Namespace, address, request string) error {
	dial := new(net.Dialer).DialContext
	if in != nil {
		dial = in.DialContext
	}
	c, err := dial(context.Background(), "udp", address)
	if err != nil {
		return err
	}
	defer c.Close()
	_, err = c.Write([]byte(request))
	if err = errors.Join(err, c.SetReadDeadline(time.Now().Add(time.Second))); err == nil {
		_, err = c.Read(make([]byte, 1500))
	}
	return err
}

// Log returns what the proxy has written so far. It has a line "request METHOD URI over TRANSPORT from URI" for each request.
func (k *Carrier) Log() string { return logOf(k.proxy) }

func logOf(proxy *process.Process) string {
	text, err := os.ReadFile(proxy.Log())
	if err != nil {
		return err.Error()
	}
	return string(text)
}
