package e2e

import (
	"bytes"
	"context"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tone"
	"github.com/conclave-voice/conclave/testenv/wiretap"
)

func forwardsCalls(t *testing.T, ctx context.Context, n *node.Node, want float64) {
	t.Helper()
	must(t, n.AwaitMetric(ctx, "conclave_media_forwarded_calls", nil, func(v float64) bool { return v == want }))
}

// callDesk connects a phone to one that has the same codec, and also the node's own first choice.
func callDesk(t *testing.T, ctx context.Context, n *node.Node, account string, o baresip.Options) (from, desk *baresip.Phone) {
	t.Helper()
	desk = phone(t, 1, baresip.Options{Answers: true, Codecs: slices.Compact([]baresip.Codec{o.Codecs[0], baresip.PCMU})})
	command(t, ctx, n, "numbers", "add", "4989111", "--forward", "sip:"+desk.Name()+"@"+desk.Address(), "--account", account)
	from = phone(t, 0, o)
	must(t, from.Call(ctx, "4989111", n.SIP()))
	return from, desk
}

func inboundCall(t *testing.T, ctx context.Context, n *node.Node) (id string) {
	t.Helper()
	type live struct{ ID, Direction string }
	var calls []live
	must(t, n.Read(ctx, &calls, "calls", "live"))
	return calls[slices.IndexFunc(calls, func(c live) bool { return c.Direction == "in" })].ID
}

// sendsWhatItReceives waits until each of the last 50 payloads that a node has sent is one that it has received.
func sendsWhatItReceives(t *testing.T, ctx context.Context, wire *wiretap.Capture) {
	t.Helper()
	await(t, ctx, "payloads arrive unchanged", func() (same int, ok bool) {
		in, out := wire.Packets()
		for _, sent := range out[max(0, len(out)-50):] {
			if slices.ContainsFunc(in, func(p rtp.Packet) bool { return bytes.Equal(p.Payload, sent.Payload) }) {
				same++
			}
		}
		return same, same == 50
	})
}

func TestForwardedMediaIsUnchanged(t *testing.T) {
	t.Parallel()
	for name, o := range map[string]baresip.Options{
		"G722": {Codecs: []baresip.Codec{baresip.G722}},
		"Opus": {Codecs: []baresip.Codec{baresip.Opus}},
		"SDES": {Codecs: []baresip.Codec{baresip.G722}, Encryption: baresip.SDES},
		"DTLS": {Codecs: []baresip.Codec{baresip.PCMA}, Encryption: baresip.DTLS},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "G722" {
				testenv.Long(t)
			}
			ctx := within(t, 2*time.Minute)
			n := startNode(t, ctx)
			from, desk := callDesk(t, ctx, n, "conf1234", o)
			forwardsCalls(t, ctx, n, 2)
			// The offer has the caller's codec first, and the DTMF clock that every phone knows.
			offered := regexp.MustCompile(`m=audio \d+ RTP/AVP (\d+)`).FindStringSubmatch(desk.Log())
			if offered == nil || offered[1] == "0" || strings.Contains(desk.Log(), "telephone-event/48000") {
				t.Errorf("the desk phone was offered %q", offered)
			}
			if first, last := n.RTP(); o.Encryption == "" {
				sendsWhatItReceives(t, ctx, wiretap.CaptureRTP(t, first, last))
			}
			hearEachOther(t, ctx, from, 0, desk, 1)
			must(t, from.Hangup(ctx))
			closedByNode(t, ctx, desk)
			forwardsCalls(t, ctx, n, 0)
		})
	}
}

func TestForwardedMediaSwitchesToMixingAndBack(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 3*time.Minute)
	n := startNode(t, ctx)
	first, last := n.RTP()
	wire := wiretap.CaptureRTP(t, first, last)
	from, desk := callDesk(t, ctx, n, "conf1234", baresip.Options{Codecs: []baresip.Codec{baresip.G722}})
	forwarded := func() {
		t.Helper()
		forwardsCalls(t, ctx, n, 2)
		hearEachOther(t, ctx, from, 0, desk, 1)
		sendsWhatItReceives(t, ctx, wire)
	}
	forwarded()
	id := inboundCall(t, ctx, n)
	mixesAfter := func(args ...string) {
		t.Helper()
		command(t, ctx, n, append([]string{"calls"}, args...)...)
		forwardsCalls(t, ctx, n, 0)
	}

	for _, name := range []string{"announce", "whisper"} { // whisper is its former name
		mixesAfter(name, id, "Two minutes are left.")
		forwarded()
	}

	mixesAfter("mute", id)
	must(t, desk.HearsNone(ctx, time.Second, tone.Caller(0)))
	command(t, ctx, n, "calls", "mute", id, "--off")
	forwarded()

	mustPost(t, ctx, n, "/calls/"+id+"/record", "", `{"on":true}`)
	forwardsCalls(t, ctx, n, 0)
	listensOn(t, ctx, from, 5*time.Second)
	mustPost(t, ctx, n, "/calls/"+id+"/record", "", `{"on":false}`)
	forwarded()
	if mixes, _ := download(t, ctx, n, finished(t, ctx, n, 0, 1)); !has(mixes[0], 0) || !has(mixes[0], 1) {
		t.Error("the recording lacks a party")
	}

	must(t, from.SendDigits(ctx, "42"))
	await(t, ctx, "the digits are passed on", func() (digits []byte, ok bool) {
		_, out := wire.Packets()
		for _, p := range out {
			if len(p.Payload) == 4 {
				digits = append(digits, '0'+p.Payload[0])
			}
		}
		return digits, string(slices.Compact(digits)) == "42"
	})
	forwarded()

	must(t, desk.Hold(ctx))
	forwardsCalls(t, ctx, n, 0)
	must(t, desk.Resume(ctx))
	forwardsCalls(t, ctx, n, 2)
	sendsWhatItReceives(t, ctx, wire)
	must(t, from.Hears(ctx, tone.Caller(1), time.Second)) // the desk phone has stopped recording at its hold

	_, out := wire.Packets()
	streams := map[uint32]rtp.Packet{}
	for _, p := range out {
		was, known := streams[p.SSRC]
		if len(p.Payload) == 4 && was.Timestamp-p.Timestamp < 8000 { // an event has the time of its beginning, and the audio goes on beside it
			p.Timestamp = was.Timestamp
		}
		// The capture may miss some packets.
		if known && (p.SequenceNumber-was.SequenceNumber-1 > 50 || p.Timestamp-was.Timestamp > 10*8000) {
			t.Errorf("%+v follows %+v", p.Header, was.Header)
		}
		streams[p.SSRC] = p
	}
	if len(streams) != 2 {
		t.Errorf("%d SSRCs for two phones", len(streams))
	}
}

func TestForwardedMediaInARoom(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := node.Start(t, node.Options{Flags: []string{"--auto-gain=false"}})
	must(t, n.WaitReady(ctx))
	var phones []*baresip.Phone
	for i, forwarded := range []float64{0, 2, 0} {
		phones = append(phones, phone(t, i, baresip.Options{Codecs: []baresip.Codec{baresip.G722}}))
		dialIn(t, ctx, n, phones[i], hostCode)
		forwardsCalls(t, ctx, n, forwarded)
	}
	hearsExactly(t, ctx, phones[0], 3, 1, 2)
	must(t, phones[2].Hangup(ctx))
	forwardsCalls(t, ctx, n, 2)
	hearEachOther(t, ctx, phones[0], 0, phones[1], 1)
	must(t, phones[0].SendDigits(ctx, "*6"))
	must(t, phones[1].HearsNone(ctx, time.Second, tone.Caller(0)))
}

func TestForwardedMediaResumesAfterAThirdParty(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	n := startNode(t, ctx)
	from, desk := callDesk(t, ctx, n, "conf1234", baresip.Options{Codecs: []baresip.Codec{baresip.G722}})
	forwardsCalls(t, ctx, n, 2)
	third := baresip.Start(t, baresip.Options{
		Name: "carol", Username: "carol", Password: "wonderland", Registrar: n.SIP(), Tone: tone.Caller(2), Answers: true,
	})
	must(t, third.AwaitRegistered(ctx))
	mustPost(t, ctx, n, "/accounts/conf1234/calls", "", `{"to":{"user":"carol"},"join":"`+inboundCall(t, ctx, n)+`"}`)
	hearsExactly(t, ctx, third, 3, 0, 1)
	forwardsCalls(t, ctx, n, 0)
	must(t, third.Hangup(ctx))
	forwardsCalls(t, ctx, n, 2)
	first, last := n.RTP()
	sendsWhatItReceives(t, ctx, wiretap.CaptureRTP(t, first, last))
	hearEachOther(t, ctx, from, 0, desk, 1)
}

func TestForwardedMediaFailsOver(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	ctx := within(t, 2*time.Minute)
	c := startCluster(t, ctx, []string{"a1", "a2", "a3"})
	// The desk phone also has PCMU. It would stop recording, and so hear nothing, if the failover changed its codec.
	from, desk := callDesk(t, ctx, c.nodes["a1"], "acme-1", baresip.Options{Codecs: []baresip.Codec{baresip.G722}})
	forwardsCalls(t, ctx, c.nodes["a1"], 2)
	hearEachOther(t, ctx, from, 0, desk, 1)
	t.Log("conferences before the failover:", c.open("a1"))
	c.nodes["a1"].Kill9()
	calls := await(t, ctx, "both calls have failed over", func() (map[string]float64, bool) {
		calls := map[string]float64{}
		for _, name := range []string{"a2", "a3"} {
			var err error
			calls[name], err = c.nodes[name].Metric(ctx, "conclave_calls_in_conferences", nil)
			must(t, err)
		}
		return calls, calls["a2"]+calls["a3"] >= 2
	})
	t.Log("calls after the failover:", calls)
	listensOn(t, ctx, from, 2*time.Second)
	listensOn(t, ctx, desk, time.Second)
	hearEachOther(t, ctx, from, 0, desk, 1)
	for name, n := range calls {
		if n == 1 {
			t.Fatal("the parties are at two nodes")
		}
		forwardsCalls(t, ctx, c.nodes[name], n)
	}
	must(t, from.Hangup(ctx))
	closedByNode(t, ctx, desk)
}
