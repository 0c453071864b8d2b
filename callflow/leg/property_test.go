package leg

import (
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pion/rtp"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/testenv/tone"
)

const (
	events           = "telephone-event/8000"
	ourTone, farTone = 620, 1010
	// frames is the length of each exchange of audio. The codecs and the jitter buffer get half of it to settle.
	frames = 30
)

// farCodecs are those with packets of 20 ms that carry a sine, with static and dynamic payload types, and both sample rates.
var farCodecs = []string{"PCMU/8000", "PCMA/8000", "G722/8000", "DVI4/8000", "DVI4/16000", "G726-32/8000", "G726-40/8000", "G726-24/8000"}

// farEnd is an endpoint that follows RFC 3264, and makes each choice that it has at random. It shares no SDP code with the leg.
type farEnd struct {
	*testing.T
	random  *rand.Rand
	leg     *Leg
	conn    *net.UDPConn
	types   map[string]int // by which it receives; they stay for the dialog (section 8.3.2)
	latest  []byte         // its description
	version int
	header  rtp.Header
	now     time.Duration
	history strings.Builder
}

func newFarEnd(t *testing.T, seed uint64) *farEnd {
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	f := &farEnd{T: t, random: rand.New(rand.NewPCG(seed, 0)), conn: conn, types: map[string]int{}, header: rtp.Header{Version: 2, SSRC: 7}}
	f.leg, _ = open(t, from("127.0.0.1"))
	return f
}

func (f *farEnd) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatalf("%v\n%s", err, &f.history)
	}
}

var standardCodecs = sync.OnceValue(codec.Standard)

// ourVoice has a second of the leg's tone for each sample rate.
var ourVoice = map[int][]int16{8000: tone.Steady(8000, ourTone, -20).Samples, 16000: tone.Steady(16000, ourTone, -20).Samples}

func codecNamed(name string) codec.Codec {
	formats := standardCodecs().Formats()
	i := slices.IndexFunc(formats, func(f codec.Format) bool { return fmt.Sprint(f.Name, "/", f.ClockRate) == name })
	c, _ := standardCodecs().Find(formats[i])
	return c
}

var rtpmap = regexp.MustCompile(`a=rtpmap:(\d+) (\S+)`)

// typesIn returns the payload types of a description of the leg.
func (f *farEnd) typesIn(description []byte) map[string]int {
	fmt.Fprintf(&f.history, "the leg:\n%s", description)
	types := map[string]int{}
	for _, m := range rtpmap.FindAllSubmatch(description, -1) {
		types[string(m[2])], _ = strconv.Atoi(string(m[1]))
	}
	return types
}

// typeOf chooses a payload type. One that is dynamic may be the leg's, or any that is free.
func (f *farEnd) typeOf(name string, legs map[string]int) int {
	if number, chosen := f.types[name]; chosen {
		return number
	}
	number := legs[name]
	if name != events && !strings.HasPrefix(name, "X-") && codecNamed(name).PayloadType >= 0 {
		number = codecNamed(name).PayloadType
	} else {
		for same := f.random.IntN(2) == 0; !same || number == 0 || f.has(number); same = true {
			number = 96 + f.random.IntN(10) // few, so that they often are the leg's for something else
			if len(f.types) > 8 {
				number = 96 + f.random.IntN(32)
			}
		}
	}
	f.types[name] = number
	return number
}

func (f *farEnd) has(number int) bool {
	for _, taken := range f.types {
		if taken == number {
			return true
		}
	}
	return false
}

// describe lists some codecs, in any order among telephone events and a codec that the leg lacks.
func (f *farEnd) describe(legs map[string]int) (description []byte, codecs []string) {
	for _, i := range f.random.Perm(len(farCodecs))[:1+f.random.IntN(3)] {
		codecs = append(codecs, farCodecs[i])
	}
	listed := slices.Insert(slices.Clone(codecs), f.random.IntN(len(codecs)+1), events)
	if f.random.IntN(2) == 0 {
		listed = slices.Insert(listed, f.random.IntN(len(listed)+1), "X-UNKNOWN/8000")
	}
	var line, attributes string
	for _, name := range listed {
		number := f.typeOf(name, legs)
		line += fmt.Sprint(" ", number)
		if number >= 96 || f.random.IntN(2) == 0 {
			attributes += fmt.Sprintf("a=rtpmap:%d %s\r\n", number, name)
		}
	}
	f.version++
	description = fmt.Appendf(nil, "v=0\r\no=- 1 %d IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio %d RTP/AVP%s\r\n%s",
		f.version, f.conn.LocalAddr().(*net.UDPAddr).Port, line, attributes)
	f.latest = description
	fmt.Fprintf(&f.history, "the far end:\n%s", description)
	return description, codecs
}

// answers takes an offer of the leg. It returns the leg's payload types, and the codecs that may be sent.
func (f *farEnd) answers() (legs map[string]int, codecs []string) {
	offer, err := f.leg.LocalOffer()
	f.must(err)
	legs = f.typesIn(offer)
	answer, codecs := f.describe(legs)
	f.must(f.leg.RemoteAnswer(answer))
	return legs, codecs
}

// offers is answers for an offer of the far end.
func (f *farEnd) offers() (legs map[string]int, codecs []string) {
	offer, offered := f.describe(nil)
	answer, err := f.leg.Offer(offer)
	f.must(err)
	legs = f.typesIn(answer)
	return legs, slices.DeleteFunc(offered, func(name string) bool { _, taken := legs[name]; return !taken })
}

func (f *farEnd) send(payloadType int, payload []byte) {
	f.header.PayloadType = uint8(payloadType)
	f.header.SequenceNumber++
	packet, err := (&rtp.Packet{Header: f.header, Payload: payload}).Marshal()
	f.must(err)
	_, err = f.conn.WriteToUDPAddrPort(packet, netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), f.leg.media.Addr().Port()))
	f.must(err)
}

// tick lets the leg hear and say one frame. It returns what the leg has heard, and the packet that it has sent.
func (f *farEnd) tick() (heard []int16, sent rtp.Packet) {
	media, nth := f.leg.media, int(f.now/session.FrameTime)%50
	f.now += session.FrameTime
	media.Receive(f.now)
	size := media.Rate() / 50
	heard = make([]int16, size)
	media.Read(heard)
	media.Send(ourVoice[media.Rate()][nth*size:][:size])
	b := make([]byte, 1500)
	for n := 0; n < 2 || b[1] >= 200 && b[1] <= 207; { // RTCP may share the port
		f.must(f.conn.SetReadDeadline(time.Now().Add(time.Minute)))
		var err error
		n, err = f.conn.Read(b)
		f.must(err)
		if b[1] < 200 || b[1] > 207 {
			f.must(sent.Unmarshal(b[:n]))
		}
	}
	return heard, sent
}

// talks sends one codec by the leg's payload type, and expects one of the agreed codecs by the far end's own.
func (f *farEnd) talks(name string, legs map[string]int, codecs []string) {
	fmt.Fprintln(&f.history, "the far end sends", name)
	c := codecNamed(name)
	encoder, err := c.NewEncoder(c.Format)
	f.must(err)
	voice, size := tone.Steady(c.SampleRate, farTone, -20).Samples, c.SampleRate/50
	var heard []int16
	var got []rtp.Packet
	for i := range frames {
		payload := make([]byte, 1000)
		n, err := encoder.Encode(payload, voice[i*size:][:size])
		f.must(err)
		f.send(legs[name], payload[:n])
		f.header.Timestamp += uint32(c.ClockRate / 50)
		frame, packet := f.tick()
		if i >= frames/2 {
			heard, got = append(heard, frame...), append(got, packet)
		}
	}
	f.expectTone("the leg", heard, f.leg.media.Rate(), farTone)

	i := slices.IndexFunc(codecs, func(name string) bool { return f.types[name] == int(got[0].PayloadType) })
	if i < 0 {
		f.must(fmt.Errorf("the leg sends payload type %d", got[0].PayloadType))
	}
	c, heard = codecNamed(codecs[i]), nil
	decoder, err := c.NewDecoder(c.Format)
	f.must(err)
	for _, packet := range got {
		frame := make([]int16, 1000)
		n, err := decoder.Decode(frame, packet.Payload)
		f.must(err)
		heard = append(heard, frame[:n]...)
	}
	f.expectTone("the far end", heard, c.SampleRate, ourTone)
}

func (f *farEnd) expectTone(who string, heard []int16, rate int, frequency float64) {
	f.Helper()
	if !tone.Heard(heard, rate, 100*time.Millisecond, frames/2*session.FrameTime, frequency) {
		f.must(fmt.Errorf("%s does not hear the tone", who))
	}
}

// exchangesKeys sends a key each way.
func (f *farEnd) exchangesKeys(legs map[string]int) {
	f.header.Marker = true
	f.send(legs[events], []byte{5, 10, 0, 160})
	f.header.Marker = false
	f.send(legs[events], []byte{5, 0x80 | 10, 1, 64})
	f.header.Timestamp += 320
	f.leg.media.Press('7')
	got := false
	for range 15 {
		_, packet := f.tick()
		got = got || int(packet.PayloadType) == f.types[events] && packet.Payload[0] == 7
	}
	if digit, _, _ := f.leg.media.Digit(); digit != '5' || !got {
		f.must(fmt.Errorf("the leg gets the key %q; the far end gets its key: %v", digit, got))
	}
}

// Each dialog has three exchanges, begun by either side. After each the far end sends two of the codecs that it may, one after the other.
func TestLegalOffersAndAnswersCarryAudioAndKeys(t *testing.T) {
	for seed := range uint64(60) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			f := newFarEnd(t, seed)
			for range 3 {
				exchange := []func() (map[string]int, []string){f.answers, f.offers}[f.random.IntN(2)]
				legs, codecs := exchange()
				for range min(2, len(codecs)) {
					f.talks(codecs[f.random.IntN(len(codecs))], legs, codecs)
				}
				f.exchangesKeys(legs)
			}
		})
	}
}

// The far end refreshes the session with its answer as an offer, and keeps its codec.
func TestRefreshKeepsTheCodecInUse(t *testing.T) {
	for seed := range uint64(20) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			f := newFarEnd(t, seed)
			legs, codecs := f.answers()
			used := codecs[len(codecs)-1]
			f.talks(used, legs, codecs)
			answer, err := f.leg.Offer(f.latest)
			f.must(err)
			again, err := f.leg.Offer(f.latest)
			f.must(err)
			offer, err := f.leg.LocalOffer()
			f.must(err)
			legs = f.typesIn(answer)
			if _, kept := legs[used]; !kept || string(again) != string(answer) || f.typesIn(offer)[events] != legs[events] {
				t.Fatalf("%s is in use; the answers and the next offer:\n%s%s%s", used, answer, again, offer)
			}
			f.talks(used, legs, []string{used})
			f.exchangesKeys(legs)
		})
	}
}
