package crowd

import (
	"encoding/binary"
	"net/netip"
	"slices"
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/chaos/history"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
)

// outsideCall joins a room from a phone outside the crowd.
func (f *fixture) outsideCall(code string) *caller.Call {
	f.Helper()
	phone, err := caller.Open(caller.Options{Address: localhost, Log: hclog.NewNullLogger()})
	f.must(err)
	f.Cleanup(func() { f.must(phone.Close()) })
	call, err := phone.Call(f.ctx, caller.Dial{To: netip.MustParseAddrPort(f.node.SIP()), Number: number, Apart: true})
	f.must(err)
	voice := caller.NewVoice([]byte{0xff})
	f.must(voice.Press(code + "#"))
	// The node's packets set the pace.
	for b := make([]byte, 2048); voice.Pressing(); {
		_, err := call.Media().Read(b)
		f.must(err)
		to, event, _ := call.Wants()
		_, err = call.Media().WriteToUDPAddrPort(voice.Next(nil, event), to)
		f.must(err)
	}
	return call
}

// relay makes a call send the audio that it or another call receives.
func (f *fixture) relay(from, to *caller.Call) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		for b := make([]byte, 2048); ; {
			n, err := from.Media().Read(b)
			if err != nil {
				return // it has ended
			}
			binary.BigEndian.PutUint32(b[8:], 4711)
			if target, _, wanted := to.Wants(); wanted {
				_, _ = to.Media().WriteToUDPAddrPort(b[:n], target)
			}
		}
	}()
	f.Cleanup(func() {
		from.Media().Close()
		<-done
	})
}

// The crowd detects a node's possible bugs: it identifies callers who leak into another room, and echoes.
func TestInjectedLeaksAreDetected(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t)
	for _, code := range []string{"71000", "72000", "73000"} {
		f.room(code, "speaker")
		s := f.seat(code, history.Speaker)
		f.call(s, s, s)
	}
	f.awaitHeard(wellHeard)

	leak, mirror := f.outsideCall("71000"), f.outsideCall("73000")
	f.relay(leak, f.outsideCall("72000"))
	f.relay(mirror, mirror)
	f.awaitHeard(func(listener, speaker history.Call) bool {
		return wellHeard(listener, speaker) || listener.Room == "72000" && speaker.Room == "71000" || listener.Room == "73000" && speaker.ID == listener.ID
	})
	for _, c := range f.crowd.Calls() {
		if stranger := slices.ContainsFunc(c.Hears, func(s history.Span) bool { return s.Who == 0 }); stranger {
			t.Errorf("caller %d has heard somebody whom it does not know", c.ID)
		}
	}
}
