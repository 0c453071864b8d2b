package mixer

import (
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/pion/rtp"
	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/media/codec"
	"github.com/conclave-voice/conclave/media/session"
	"github.com/conclave-voice/conclave/testenv/tone/speech"
)

// ofBrowsers has the Opus parameters that the join page requests.
const ofBrowsers = "useinbandfec=1;usedtx=1;maxplaybackrate=16000"

// browsers is a room of callers with Opus.
func browsers(t testing.TB, registry *codec.Registry, n int, parameters string) *lab {
	l := newLab(t, nil)
	l.registry = registry
	for range n {
		c := l.join("opus", 0, talk)
		m := c.port.Media().Agreed()
		m.Format = m.Format.Agree(parameters)
		if err := c.port.Media().Apply(m, 0); err != nil {
			t.Fatal(err)
		}
		c.format = m.Format
	}
	return l
}

func withOpus(t testing.TB) *codec.Registry {
	r := codec.NewRegistry(codec.Opus(MaxRate), codec.PCMU())
	if _, ok := r.Lookup("opus", 48000); !ok {
		t.Fatal("libopus is needed: apt-get install libopus0")
	}
	return r
}

// turnTicks is how long each of four callers speaks: 4 s.
const turnTicks = 200

// takingTurns returns the audio of one of four alternating speakers, starting with its own turn. Pauses are nil.
func takingTurns(t testing.TB, registry *codec.Registry, f codec.Format) (pcm [][]int16, payloads [][]byte) {
	said := speech.Say(t, f.SampleRate, "Good morning to all of you. Let us begin with the figures of last week, which were better than we had hoped.").Samples
	all := make([]int16, 4*turnTicks*f.SampleRate/50)
	copy(all[:len(all)/4], said)
	c, _ := registry.Find(f)
	encoder, err := c.NewEncoder(f)
	if err != nil {
		t.Fatal(err)
	}
	for frame := range slices.Chunk(all, f.SampleRate/50) {
		payload := make([]byte, 500)
		n, err := encoder.Encode(payload, frame)
		if err != nil {
			t.Fatal(err)
		}
		pcm, payloads = append(pcm, frame), append(payloads, payload[:n])
	}
	return pcm, payloads
}

// say sends the payload of a tick, if there is one.
func (c *caller) say(t testing.TB, tick int, payload []byte) {
	if len(payload) == 0 {
		return
	}
	c.seq++
	b, _ := (&rtp.Packet{Header: rtp.Header{Version: 2, PayloadType: 96, SequenceNumber: c.seq, Timestamp: uint32(tick * 960), SSRC: 1}, Payload: payload}).Marshal()
	if _, err := c.socket.WriteToUDPAddrPort(b, c.port.Media().Addr()); err != nil {
		t.Fatal(err)
	}
}

// arrived returns the payload of the last tick, or nil.
func (c *caller) arrived() (payload []byte) {
	raw, _ := c.socket.SyscallConn()
	_ = raw.Control(func(fd uintptr) {
		var b [600]byte
		if n, err := unix.Read(int(fd), b[:]); err == nil {
			payload = slices.Clone(b[12:n])
		}
	})
	return payload
}

// Of four callers that take turns, the three listeners share one encoding, and the speaker is sent almost nothing. No speech is lost.
func TestSilenceCostsNoEncoding(t *testing.T) {
	l := browsers(t, withOpus(t), 4, ofBrowsers)
	pcm, payloads := takingTurns(t, l.registry, l.callers[0].format)
	sent, shared, words, heard := 0, 0, 0, 0
	for tick := range 3 * turnTicks {
		var got [4][]byte
		for i, c := range l.callers {
			c.say(t, tick, payloads[(tick+(4-i)*turnTicks)%len(payloads)])
		}
		l.tick()
		for i, c := range l.callers {
			got[i] = c.arrived()
		}
		if tick < 2*turnTicks { // the third speaks from now on
			continue
		}
		if !codec.IsSilent(pcm[tick%turnTicks]) {
			words++
		}
		sent, heard = sent+min(len(got[2]), 1), heard+min(len(got[3]), 1)
		if slices.Equal(got[0], got[3]) && slices.Equal(got[1], got[3]) {
			shared++
		}
	}
	if sent > turnTicks/5 || shared < 3*turnTicks/4 || heard < words-5 {
		t.Errorf("in %d ticks the speaker is sent %d packets, and the listeners %d for %d of speech; %d are the same for all", turnTicks, sent, heard, words, shared)
	}
}

// No caller gets more bandwidth than the others send.
func TestOneCallerWithFullBandAmongPhones(t *testing.T) {
	l := browsers(t, withOpus(t), 1, "")
	l.join("PCMU", 400, talk)
	l.run(2 * soon)
	if l.mixer.rate.now != 16000 {
		t.Errorf("with one, the room is mixed at %d Hz", l.mixer.rate.now)
	}
	l.join("opus", 0, talk)
	l.run(2 * soon)
	if l.mixer.rate.now != MaxRate {
		t.Errorf("with two, at %d Hz", l.mixer.rate.now)
	}
}

// BenchmarkOpusRooms is a tick of 25 rooms of four who take turns. Beside it, libopus alone decodes and encodes speech for each of them.
func BenchmarkOpusRooms(b *testing.B) {
	for _, c := range []struct {
		name, parameters string
		thrifty          bool
	}{{"full band, no pauses", "useinbandfec=1", false}, {"browsers", ofBrowsers, false}, {"browsers at a busy node", ofBrowsers, true}} {
		b.Run(c.name, func(b *testing.B) {
			runtime.LockOSThread()
			defer runtime.UnlockOSThread()
			registry := withOpus(b)
			var labs []*lab
			for range 25 {
				labs = append(labs, browsers(b, registry, 4, c.parameters))
			}
			first := labs[0].callers[0]
			pcm, payloads := takingTurns(b, registry, first.format)
			bare := bareOpus(b, registry, first.format, pcm[:turnTicks])
			registry.Economize(c.thrifty)
			var spent time.Duration
			for tick := 0; b.Loop(); tick++ {
				for room, l := range labs {
					for i, c := range l.callers {
						c.arrived()
						c.say(b, tick, payloads[(tick+8*room+i*turnTicks)%len(payloads)])
					}
				}
				begun := threadTime()
				for _, l := range labs {
					l.mixer.Tick(time.Duration(tick)*session.FrameTime, labs[0].by)
				}
				labs[0].by.Flush()
				spent += threadTime() - begun
			}
			each := spent / time.Duration(4*len(labs)*b.N)
			b.ReportMetric(50*float64(each)/1000, "cpu-µs/caller-s")
			b.ReportMetric(float64(each)/float64(bare), "×libopus")
		})
	}
}

// bareOpus is how long it takes to encode and decode a frame.
func bareOpus(b *testing.B, registry *codec.Registry, f codec.Format, pcm [][]int16) time.Duration {
	c, _ := registry.Find(f)
	encoder, _ := c.NewEncoder(f) // it has worked for the lab
	decoder, _ := c.NewDecoder(f)
	payload, out, begun := make([]byte, 500), make([]int16, 960), threadTime()
	for _, frame := range pcm {
		if n, err := encoder.Encode(payload, frame); err != nil {
			b.Fatal(err)
		} else if n > 0 {
			_, _ = decoder.Decode(out, payload[:n])
		}
	}
	return (threadTime() - begun) / time.Duration(len(pcm))
}
