package offeranswer

import (
	"bytes"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// A fax stream takes the place of the audio, at the same port of ours. All other streams are refused meanwhile.

const (
	refusedAudio = "m=audio 0 RTP/AVP 0\r\n"
	refusedFax   = "m=image 0 udptl t38\r\n"
)

// FaxLine is an m= line of T.38, without its address. Its JSON is the format between nodes.
type FaxLine struct {
	T38    T38     `json:"T38"`
	Others Refused `json:"Others,omitzero"`
}

// Fax is the T.38 stream in a peer's description.
type Fax struct {
	FaxLine
	Remote     netip.AddrPort
	Direction  Direction // as seen from us
	WithAudio  bool      // an audio stream is enabled too
	HoldsAudio bool      // and is sendonly
}

// ReadFax finds the first enabled stream of T.38 over UDPTL in an offer or answer.
func ReadFax(description []byte) (_ Fax, found bool) {
	if !bytes.Contains(description, []byte("m=image")) {
		return Fax{}, false
	}
	d, err := read(description)
	if err != nil {
		return Fax{}, false
	}
	for i := range d.streams {
		m := &d.streams[i]
		port, badPort := strconv.ParseUint(m.word(1), 10, 16)
		addr, known, badAddress := d.address(m)
		if !strings.EqualFold(m.word(0)+" "+m.word(2)+" "+m.word(3), "image udptl t38") || port == 0 || badPort != nil || badAddress != nil {
			continue
		}
		f := Fax{
			FaxLine: FaxLine{d.t38(m), d.otherStreams(i)}, Remote: netip.AddrPortFrom(addr, uint16(port)), Direction: d.direction(m).Mirror(),
		}
		if audio := slices.IndexFunc(d.streams, func(s section) bool { return s.usable() }); audio >= 0 {
			f.WithAudio, f.HoldsAudio = true, d.direction(&d.streams[audio]) == SendOnly
		}
		if known && addr.IsUnspecified() {
			f.Direction = narrow(f.Direction, RecvOnly)
		}
		return f, true
	}
	return Fax{}, false
}

// Replacing returns the agreement in which the stream has replaced some audio. That keeps its codec, and is inactive.
func (f Fax) Replacing(audio Media) Media {
	m := Media{
		Fax: true, Remote: f.Remote, PeerOnHold: !f.Direction.Sends(), Refused: f.AudioPlace(),
		Format: audio.Format, DTMF: audio.DTMF, DTMFClock: audio.DTMFClock, PacketTime: audio.PacketTime, Direction: Inactive,
	}
	if f.Remote == audio.Remote { // other calls may share that address
		m.RemoteSSRC = audio.RemoteSSRC
	}
	return m
}

// NewFaxLine returns the line that replaces an audio stream, which has others around it.
func NewFaxLine(t T38, others Refused) FaxLine { return FaxLine{t, others.swap(refusedAudio, "image")} }

// AudioPlace returns the streams around the audio in an offer that ends the fax.
func (f FaxLine) AudioPlace() Refused { return f.Others.swap(refusedFax, "audio") }

// swap returns the streams around one of another kind. That revives a refused line of its kind, and ours becomes refused. Without
// such a line it takes our place (RFC 3264 section 8.3.3).
func (r Refused) swap(ours, kind string) Refused {
	d, err := read([]byte(r.Before + ours + r.After))
	if err != nil {
		return r
	}
	i := slices.IndexFunc(d.streams, func(s section) bool { return s.word(0) == kind })
	if i < 0 {
		return r
	}
	return d.otherStreams(i)
}

// Write describes our end, as an offer or an answer.
func (f FaxLine) Write(l Local, d Direction) []byte {
	var b bytes.Buffer
	line := func(format string, values ...any) { fmt.Fprintf(&b, format+"\r\n", values...) }
	writeOrigin(line, l)
	b.WriteString(f.Others.Before)
	line("m=image %d udptl t38", l.Addr.Port())
	f.T38.write(line)
	if d != SendRecv {
		line("a=%s", d)
	}
	b.WriteString(f.Others.After)
	return b.Bytes()
}
