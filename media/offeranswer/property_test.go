package offeranswer

import (
	"errors"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"
)

// lines of offers, by section. The first of a stream is its m= line.
var (
	sessionLines = []string{"v=0", "o=peer 1 1 IN IP4 198.51.100.1", "s=-", "i=a call", "c=IN IP4 198.51.100.1", "b=AS:84", "t=0 0", "a=ptime:30"}
	audioLines   = []string{"m=audio 4000 RTP/AVP 18 8 0 101 13", "a=rtpmap:18 G729/8000", "a=fmtp:18 annexb=no", "a=rtpmap:8 PCMA/8000",
		"a=rtpmap:101 telephone-event/8000", "a=fmtp:101 0-16", "a=sendonly", "a=rtcp:4009"}
	otherStreams = []string{"m=image 5000 udptl t38\na=T38FaxVersion:0", "m=video 5002 RTP/AVP 31\na=inactive", "m=application 5004 udp wb",
		"m=audio 5006 UNKNOWN 0", "m=audio 0 RTP/AVP 0", "m=audio 5008 RTP/SAVP 0\nc=IN IP4 192.0.2.9"}
)

// Lines in any order, without any that is not needed, among any other streams and odd lines:
// the same is agreed, and the answer has the m= lines of the offer, in order.
func TestAnyOrderAgreesOnTheSame(t *testing.T) {
	_, want, err := Answer([]byte(strings.Join(append(sessionLines, audioLines...), "\n")), ours, local)
	if err != nil {
		t.Fatal(err)
	}
	rapid.Check(t, func(t *rapid.T) {
		session := shuffled(t, "session", "v=0", "o=peer 1 1 IN IP4 198.51.100.1", "s=-", "i=a call", "b=AS:84", "t=0 0")
		before := rapid.SliceOfNDistinct(rapid.SampledFrom(otherStreams), 0, 3, rapid.ID[string]).Draw(t, "before")
		after := rapid.SliceOfNDistinct(rapid.SampledFrom(otherStreams), 0, 3, rapid.ID[string]).Draw(t, "after")
		lines := append(session, "c=IN IP4 198.51.100.1", "a=ptime:30")
		lines = append(append(lines, before...), audioLines[0])
		lines = append(append(lines, rapid.Permutation(audioLines[1:]).Draw(t, "audio")...), after...)
		end := rapid.SampledFrom([]string{"\r\n", "\n", "\r", " \r\n", "\r\n\r\n"}).Draw(t, "line end")
		offer := strings.ReplaceAll(strings.Join(lines, "\n"), "\n", end)

		answer, got, err := Answer([]byte(offer), ours, local)
		if err != nil {
			t.Fatal(err)
		}
		got.Refused = want.Refused
		if got != want {
			t.Errorf("agreed\n%+v, want\n%+v", got, want)
		}
		sameStreams(t, offer, answer)
	})
}

// shuffled are some of the lines, in any order.
func shuffled(t *rapid.T, name string, lines ...string) []string {
	some := rapid.Permutation(lines).Draw(t, name)
	return some[:rapid.IntRange(0, len(some)).Draw(t, name+" kept")]
}

// Omitted, duplicated or moved lines yield an answer or a descriptive error.
func TestAnyLinesGiveAnAnswerOrAnError(t *testing.T) {
	all := append(append(append([]string{}, sessionLines...), audioLines...), otherStreams...)
	rapid.Check(t, func(t *rapid.T) {
		offer := strings.Join(rapid.SliceOfN(rapid.SampledFrom(all), 0, 30).Draw(t, "lines"), "\n")
		if answer, _, err := Answer([]byte(offer), ours, local); err == nil {
			sameStreams(t, offer, answer)
		} else if !errors.Is(err, ErrMalformed) && !errors.Is(err, ErrNoCommonMedia) {
			t.Errorf("an error of no kind: %v", err)
		}
	})
}

// sameStreams wants the m= lines of the offer in the answer (RFC 3264 section 6), one of them
// with our port and the others with port 0.
func sameStreams(t *rapid.T, offer string, answer []byte) {
	offered, answered := mediaLines(offer), mediaLines(string(answer))
	if len(answered) != len(offered) {
		t.Fatalf("%d streams in the answer to\n%s\n%s", len(answered), offer, answer)
	}
	taken := 0
	for i, m := range answered {
		if m[1] != "0" {
			taken++
		}
		if m[0] != offered[i][0] || m[2] != offered[i][2] {
			t.Errorf("stream %d, %s, is answered as %s", i, offered[i], m)
		}
	}
	if taken != 1 {
		t.Errorf("%d streams are taken:\n%s", taken, answer)
	}
}

func mediaLines(description string) (list [][]string) {
	for line := range strings.FieldsFuncSeq(description, isLineEnd) {
		if m, ok := strings.CutPrefix(line, "m="); ok {
			list = append(list, strings.Fields(m))
		}
	}
	return list
}

// Any input gives an error or a consistent agreement.
func FuzzAnswer(f *testing.F) {
	f.Add([]byte(offer("m=audio 4000 RTP/AVP 8 0 101", "a=rtpmap:101 telephone-event/8000", "a=ptime:20.0", "a=rtcp:9 IN IP4 1.2.3.4")))
	f.Add([]byte(offer("m=audio 4000/2 RTP/AVPF 9", "a=rtpmap:9 G722/8000/1", "a=fmtp:9 x", "a=sendonly")))
	f.Add([]byte("m=image\rm=audio 1 rtp/avp 0\nc=IN IP4 host"))
	f.Fuzz(func(t *testing.T, text []byte) {
		answer, m, err := Answer(text, ours, local)
		if err != nil {
			if !errors.Is(err, ErrMalformed) && !errors.Is(err, ErrNoCommonMedia) || len(err.Error()) > 500 {
				t.Fatalf("an error of no kind, or a long one: %v", err)
			}
			return
		}
		if m.PacketTime < 10*time.Millisecond || m.PacketTime > 60*time.Millisecond || !m.Remote.IsValid() || m.Remote.Port() == 0 {
			t.Fatalf("%+v", m)
		}
		if got := RefusedIn(answer); got != m.Refused {
			t.Fatalf("refused %+v, and in the answer %+v", m.Refused, got)
		}
	})
}
