package leg

import (
	"context"
	"fmt"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/sip/signaling"
)

func TestOnlyAProxysErrorDuringAHoldDeservesRetry(t *testing.T) {
	for name, c := range map[string]struct {
		failure        error
		expected, want bool
	}{
		"a busy proxy, on hold":           {&signaling.StatusError{Status: 503}, true, true},
		"a busy proxy, after three tries": {&signaling.StatusError{Status: 503}, false, false},
		"the phone has restarted":         {&signaling.StatusError{Status: 481}, true, false},
		"the proxy has timed out":         {&signaling.StatusError{Status: 408}, true, false},
		"nobody has responded":            {signaling.ErrTimeout, true, false},
		"another node has the call":       {signaling.ErrOvertaken, true, false},
	} {
		if got := deservesRetry(c.failure, c.expected); got != c.want {
			t.Errorf("%s: the retry is %v, want %v", name, got, c.want)
		}
	}
}

// statuses are a phone's responses within a call, by method. It ignores other methods.
type statuses map[sip.RequestMethod]int

// scriptedPhone answers every call, and returns its URI.
func scriptedPhone(t *testing.T, script statuses) string {
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	must(t, err)
	uri := "sip:phone@" + conn.LocalAddr().String()
	var serving sync.WaitGroup
	serving.Go(func() {
		for packet := make([]byte, 4096); ; {
			n, from, err := conn.ReadFrom(packet)
			if err != nil {
				return
			}
			message, _ := sip.ParseMessage(packet[:n])
			request, isRequest := message.(*sip.Request)
			if !isRequest {
				continue
			}
			status := 200
			if request.To().Params.Has("tag") {
				status = script[request.Method]
			}
			if status == 0 {
				continue
			}
			response := sip.NewResponseFromRequest(request, status, "Scripted", nil)
			if request.IsInvite() && status == 200 {
				response.AppendHeader(sip.NewHeader("Contact", "<"+uri+">"))
				response.AppendHeader(sip.NewHeader("Content-Type", "application/sdp"))
				response.SetBody([]byte(carrierSDP))
			}
			_, _ = conn.WriteTo([]byte(response.String()), from)
		}
	})
	t.Cleanup(func() { conn.Close(); serving.Wait() })
	return uri
}

// lateClock is read after a delay, as by a goroutine that waits for a CPU.
type lateClock struct {
	clockwork.Clock
	delay time.Duration
}

func (c lateClock) Now() time.Time {
	c.Sleep(c.delay)
	return c.Clock.Now()
}

// pickUp answers a call after early media.
type pickUp struct {
	leg  *Leg
	done chan error
}

func (p pickUp) ServeInvite(_ context.Context, in *signaling.Invite) {
	answer, err := p.leg.Describe(in)
	if err == nil {
		err = p.leg.Progress(in, answer)
	}
	if err == nil {
		err = p.leg.PickUp()
	}
	p.done <- err
}

func TestABusyNodeKnowsThatACallerHasMissedTheAnswer(t *testing.T) {
	l, _ := open(t, Peer{})
	node := pickUp{l, make(chan error, 1)}
	address := serve(t, signaling.Config{}, node).Addrs()[0].Addr
	conn, err := net.Dial("udp", address.String())
	must(t, err)
	defer conn.Close()
	_, err = fmt.Fprintf(conn, "INVITE sip:room@%[1]s SIP/2.0\r\nVia: SIP/2.0/UDP %[2]s;branch=z9hG4bK1\r\nMax-Forwards: 70\r\n"+
		"From: <sip:caller@%[2]s>;tag=1\r\nTo: <sip:room@%[1]s>\r\nCall-ID: without-ack\r\nCSeq: 1 INVITE\r\n"+
		"Contact: <sip:caller@%[2]s>\r\nContent-Type: application/sdp\r\nContent-Length: %[3]d\r\n\r\n%[4]s",
		address, conn.LocalAddr(), len(carrierSDP), carrierSDP)
	must(t, err)
	must(t, <-node.done)
	defer l.Dialog().Abandon()

	l.config.Clock = lateClock{l.config.Clock, ackDelay}
	if !l.Presence().MissedAnswer() {
		t.Error("the caller, who has sent nothing, would be charged")
	}
}

func TestAnAuditHasTheLastWordOnWhetherACallExists(t *testing.T) {
	for name, c := range map[string]struct {
		phone     statuses
		contested bool
		want      string
	}{
		"OPTIONS is enough":               {statuses{sip.OPTIONS: 200}, false, "exists"},
		"the phone refuses all OPTIONS":   {statuses{sip.OPTIONS: 481, sip.INVITE: 200}, false, "exists"},
		"a contested call gets no INVITE": {statuses{sip.OPTIONS: 481, sip.INVITE: 481, sip.INFO: 200}, true, "exists"},
		"the phone has hung up":           {statuses{sip.OPTIONS: 481, sip.INFO: 481}, true, "ended"},
		"a failed audit leaves the 481":   {statuses{sip.OPTIONS: 481, sip.INFO: 503}, true, "ended"},
		"the phone ignores OPTIONS":       {statuses{sip.INFO: 481}, true, "ended"},
		"only a proxy responds":           {statuses{sip.OPTIONS: 408, sip.INFO: 408}, true, "unknown"},
	} {
		t.Run(name, func(t *testing.T) {
			l, _ := open(t, Peer{})
			l.Dialer = endpoint(t, nil).Dial
			must(t, l.Dial(t.Context(), signaling.DialRequest{Target: scriptedPhone(t, c.phone)}, []string{"PCMU"}))
			defer l.Dialog().Abandon()
			got, probed := "unknown", make(chan struct{})
			l.Presence().Verify(c.contested, func(known bool) { got = map[bool]string{true: "exists", false: "ended"}[known] })
			go func() {
				l.presence.probes.Wait()
				l.Do(func() { close(probed) })
			}()
			for !pacing.IsClosed(probed) { // the test takes the leg's turns
				(<-l.waiting)()
			}
			if got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
