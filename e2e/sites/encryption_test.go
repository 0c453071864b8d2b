package sites

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"math"
	"math/cmplx"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/pcap"
	"github.com/conclave-voice/conclave/testenv/tone"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// The identity of the callers, and of their room.
const (
	callerName   = "ada.lovelace"
	callerNumber = "4915112345678"
	roomName     = "Room " + code
)

// A capture between two sites shows no number, name, DTMF digit or audio: of a caller whom an edge relays, of one whom its own node
// mixes, of a takeover, or of a recording that is downloaded. The Raft logs show no caller either.
func TestNothingReadableBetweenSites(t *testing.T) {
	t.Parallel()
	w := newWorldBy(t, node.Several(t), lab.Spec{}, func(n lab.Node, c *lab.Command) {
		if n.Name == "beta-1" || n.Name == "beta-2" {
			c.Args = append(c.Args, "--role", "edge")
		}
	}, 1, 3)
	w.until("three nodes of beta vote", func() bool { return w.metrics("beta-3")["conclave_raft_voters"] == 3 })
	stop := w.WAN().Capture()

	outside := w.callFrom("db", "alpha-1") // its call crosses the WAN in clear, and shows that the search works
	relayed, mixed := w.callFrom("beta", "beta-1"), w.callFrom("beta", "beta-3")
	w.hear(outside, relayed, mixed)
	w.do("beta-3", "recordings", "start", roomName)
	w.must(relayed.Press("9"))
	w.do("beta-3", "cluster", "rotate-key") // the takeover needs the state under the new key

	w.process("beta-1").Kill()
	w.until("the other edge relays the call", func() bool { return relayed.Remote().Addr() != w.process("beta-1").Address })
	w.hear(outside, relayed, mixed)
	w.hangUp(outside, relayed, mixed)
	sound := w.download("beta-3")

	var between, fromOutside []wan.Packet
	for _, p := range stop() {
		switch {
		case p.Link.From != "db" && p.Link.To != "db":
			between = append(between, p)
		case p.Class == "sip" || p.Class == "rtp":
			fromOutside = append(fromOutside, p)
		}
	}
	if found := readable(fromOutside, sound); !slices.Equal(found, []string{"DTMF", "SIP", "audio", "name", "number"}) {
		t.Errorf("of a call in clear, the search finds only %v", found)
	}
	if found := readable(between, sound); len(found) > 0 {
		t.Errorf("readable between the sites: %v", found)
	}
	for _, class := range []string{"sip", "rtp", "rpc", "gossip"} {
		if !slices.ContainsFunc(between, func(p wan.Packet) bool { return p.Class == class }) {
			t.Errorf("the capture has no packet of class %s", class)
		}
	}
	for _, n := range w.Nodes() {
		if w.raftLogHas(n, callerName) || w.raftLogHas(n, callerNumber) {
			t.Errorf("the Raft log of %s shows a caller", n.Name)
		}
	}
}

// callFrom has a caller at any site call a node, under a name and number that can be searched for.
func (w *world) callFrom(site, at string) participant {
	w.Helper()
	phone, err := w.Phone(site)
	w.must(err)
	hz := int(tone.Caller(w.callers % tones))
	w.callers++
	c, err := phone.Call(w.ctx, caller.Dial{To: w.process(at).At(lab.SIPPort), Number: number, From: callerName + "-" + callerNumber,
		Keys: code + "#", Tone: hz})
	w.must(err)
	return participant{c, hz}
}

// download fetches the only recording by a node's API, and returns its largest file.
func (w *world) download(by string) (sound []byte) {
	w.Helper()
	var list []v1.Recording
	w.until("the recording has ended", func() bool {
		w.must(json.Unmarshal([]byte(w.do(by, "recordings", "list", "--output", "json")), &list))
		return len(list) == 1 && !list[0].StoppedAt.IsZero()
	})
	dir := w.TempDir()
	w.do(by, "recordings", "download", list[0].ID, "--dir", dir)
	w.eachFile(dir, func(content []byte) {
		if len(content) > len(sound) {
			sound = content
		}
	})
	if len(sound) < 1000 {
		w.Fatalf("the recording has %d bytes", len(sound))
	}
	return sound
}

func (w *world) raftLogHas(n lab.Node, text string) (found bool) {
	w.eachFile(filepath.Join(n.Dir, "cluster", "raft"), func(content []byte) { found = found || bytes.Contains(content, []byte(text)) })
	return found
}

func (w *world) eachFile(dir string, read func([]byte)) {
	w.Helper()
	w.must(filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		read(content)
		return err
	}))
}

// readable lists the kinds of call data that packets show, sorted.
func readable(packets []wan.Packet, recording []byte) (found []string) {
	const rtpPayload = 20 + 8 + 12 // after the headers of IPv4, UDP and RTP
	texts := map[string][]string{"SIP": {"SIP/2.0", "a=crypto"}, "name": {callerName, roomName}, "number": {callerNumber, number, code}}
	if recording != nil {
		texts["recording"] = []string{string(recording[:16])}
	}
	note := func(kind string, seen bool) {
		if seen && !slices.Contains(found, kind) {
			found = append(found, kind)
		}
	}
	for _, p := range packets {
		for kind, list := range texts {
			note(kind, slices.ContainsFunc(list, func(text string) bool { return bytes.Contains(p.Data, []byte(text)) }))
		}
		if p.Class == "rtp" && len(p.Data) > rtpPayload {
			note("DTMF", len(p.Data) == rtpPayload+4) // RFC 4733, without an authentication tag
			note("audio", hasTone(p.Data[rtpPayload:]))
		}
	}
	slices.Sort(found)
	return found
}

// hasTone reports whether a payload, read as G.711, is mostly the tone of a caller. Random bytes have under 1% of their energy at one.
func hasTone(payload []byte) bool {
	if len(payload) < 160 {
		return false
	}
	for _, law := range []pcap.Codec{pcap.PCMU, pcap.PCMA} {
		for n := range tones {
			var sum complex128
			energy := 0.0
			for i, b := range payload[:160] {
				sample := float64(law.Decode(b))
				sum += cmplx.Rect(sample, 2*math.Pi*tone.Caller(n)*float64(i)/8000)
				energy += sample * sample
			}
			if magnitude := cmplx.Abs(sum); magnitude*magnitude/80 > energy/2 {
				return true
			}
		}
	}
	return false
}
