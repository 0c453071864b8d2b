package e2e

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/linphone"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/selfsigned"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// traceContains reports whether a step of a trace contains a text.
func traceContains(steps []store.CallStep, words string) bool {
	return slices.ContainsFunc(steps, func(s store.CallStep) bool { return strings.Contains(s.Detail, words) })
}

// Phones that require each kind of SRTP share a room, through one port of the node. They enter the code, and hold their calls.
func TestEncryptedCalls(t *testing.T) {
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	n := node.Start(t, node.Options{TLS: true, RTPPorts: 2})
	must(t, n.WaitReady(ctx))
	ways := []struct {
		baresip.Options
		at, agreed string
	}{
		{baresip.Options{TLS: true, Encryption: baresip.SDES}, n.SIPTLS(), "SRTP by SDES to"},
		{baresip.Options{Encryption: baresip.DTLS}, n.SIP(), "SRTP by DTLS to"},
		{baresip.Options{TCP: true, Encryption: baresip.DTLS, ICE: true}, n.SIP(), "SRTP by DTLS with ICE"},
	}
	var phones []*baresip.Phone
	for i, way := range ways {
		phones = append(phones, phone(t, i, way.Options))
		must(t, phones[i].Call(ctx, number, way.at))
		must(t, phones[i].HearsNone(ctx, 200*time.Millisecond)) // wait for audio, because digits before the handshake are lost
		must(t, phones[i].SendDigits(ctx, guestCode))
	}
	joined(t, ctx, n, 3)
	for i, p := range phones {
		hearsExactly(t, ctx, p, 3, (i+1)%3, (i+2)%3)
	}
	for i, p := range phones[:2] {
		next := phones[2] // a baresip records no more after it has held its call
		must(t, p.Hold(ctx))
		must(t, next.HearsNone(ctx, 500*time.Millisecond, tone.Caller(i)))
		must(t, p.Resume(ctx))
		must(t, next.Hears(ctx, tone.Caller(i), 500*time.Millisecond))
	}
	for i, p := range phones {
		must(t, p.Hangup(ctx))
		if _, steps := trace(t, ctx, n, p.Name()); !traceContains(steps, ways[i].agreed) {
			t.Errorf("the trace of %s does not say %q: %+v", p.Name(), ways[i].agreed, steps)
		}
	}
}

func TestLinphoneEncrypts(t *testing.T) {
	testenv.Long(t)
	for _, way := range []string{"srtp", "dtls"} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			ctx := within(t, 2*time.Minute)
			n := node.Start(t, node.Options{TLS: true})
			must(t, n.WaitReady(ctx))
			a, b := linphone.Start(t, linphone.Options{Name: "caller0", Tone: tone.Caller(0), Encryption: way}), phone(t, 1, baresip.Options{})
			must(t, a.Call(ctx, number, n.SIPTLS()+";transport=tls"))
			dialIn(t, ctx, n, b, hostCode)
			must(t, a.SendDigits(guestCode))
			must(t, a.Hears(ctx, tone.Caller(1), time.Second))
			hearsExactly(t, ctx, b, 2, 0)
			must(t, a.Hold(ctx))
			must(t, a.Resume(ctx))
			must(t, a.Hears(ctx, tone.Caller(1), time.Second))
			hearsExactly(t, ctx, b, 2, 0)
		})
	}
}

// A carrier is trusted for the certificate that it shows, and not for its address.
func TestCarrierShowsACertificate(t *testing.T) {
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	sign := func() (cert, withKey string) {
		cert, withKey = filepath.Join(t.TempDir(), "crt"), filepath.Join(t.TempDir(), "pem")
		selfsigned.Write(t, cert, withKey, time.Now().AddDate(1, 0, 0))
		public, err1 := os.ReadFile(cert)
		key, err2 := os.ReadFile(withKey)
		must(t, errors.Join(err1, err2, os.WriteFile(withKey, append(public, key...), 0o600)))
		return cert, withKey
	}
	known, carrier := sign()
	_, stranger := sign()
	n := startRunWith(t, ctx, node.Options{TLS: true, Flags: append(withTLS(t), "--sip-tls-ca", known)})
	command(t, ctx, n, "rules", "add", "trust", "--position", "1", "--transport", "mtls")
	command(t, ctx, n, "rules", "add", "refuse", "--position", "2")
	for shown, want := range map[string]bool{carrier: true, stranger: false, "": false} {
		p := phone(t, 0, baresip.Options{TLS: true, Certificate: shown})
		if err := p.Call(ctx, number, n.SIPTLS()); (err == nil) != want || err != nil && !strings.Contains(err.Error(), "403") {
			t.Errorf("with the certificate %q: %v", shown, err)
		}
	}
}
