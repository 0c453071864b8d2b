package leg

import (
	"net"
	"sync"
	"testing"

	"github.com/emiago/sipgo/sip"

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
			l.config.Dial = endpoint(t, nil).Dial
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
