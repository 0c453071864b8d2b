package offeranswer

import (
	"bytes"
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/media/video"
)

// Video is negotiated after the audio, which refuses all other streams. VideoSection.Into then replaces one of those refusals.

// maxBitrate bounds what is read from a b= line.
const maxBitrate = 100_000_000

// VideoLine is an m= line of video, without its addresses and keys.
type VideoLine struct {
	Index     int          `json:"Index"`   // among the m= lines
	Formats   VideoFormats `json:"Formats"` // one for each codec
	Profile   Profile      `json:"Profile"`
	Direction Direction    `json:"Direction"` // as seen from us
	Mux       bool         `json:"Mux"`
	Bitrate   int          `json:"Bitrate"` // the most bit/s that its author wants to receive; 0 if it has not said
	// The feedback that is understood (RFC 4585, RFC 5104). Phones also announce it with RTP/AVP.
	NACK bool `json:"NACK"`
	PLI  bool `json:"PLI"`
	FIR  bool `json:"FIR"`
}

// Video is the video stream in a peer's description.
type Video struct {
	VideoLine
	Remote, RemoteRTCP netip.AddrPort
	Keys               Keys
}

// NewVideoLine returns a line that adds video to our audio: in the place of video that was refused, or at the end (RFC 3264 section 8.1).
func NewVideoLine(formats VideoFormats, audio Local) VideoLine {
	v := VideoLine{Index: 1, Formats: formats, Profile: Profile{Keying: audio.Profile.Keying}, PLI: true, FIR: true}
	d, err := read([]byte(audio.Refused.Before + "m=audio\n" + audio.Refused.After))
	if err != nil {
		return v
	}
	v.Index = slices.IndexFunc(d.streams, func(m section) bool { return m.word(0) == "video" })
	if v.Index < 0 {
		v.Index = len(d.streams)
	} else {
		v.Profile.Mid = d.streams[v.Index].mid()
	}
	return v
}

// MentionsVideo is a cheap test for whether ReadVideo could find anything.
func MentionsVideo(description []byte) bool { return bytes.Contains(description, []byte("m=video")) }

// ReadVideo finds the first usable camera stream in an offer or answer. audio is our end of the call's audio: if that is encrypted,
// the video must be too. dtlsClient is our role in the video's earlier handshake.
func ReadVideo(description []byte, audio Local, dtlsClient bool) (Video, bool) {
	d, err := read(description)
	if err != nil || audio.Profile.ICE { // video would need connectivity checks of its own
		return Video{}, false
	}
	audio.offered, audio.Profile.Client = true, dtlsClient
	for i := range d.streams {
		m := &d.streams[i]
		if content, _ := d.attribute(m, "content"); !m.carries("video") || content == "slides" { // those need BFCP
			continue
		}
		s, err := d.stream(m, audio)
		if err != nil || s.profile.Keying == Plain && audio.Profile.Keying != Plain {
			continue
		}
		if v := d.video(i, s); len(v.Formats) > 0 {
			return v, true
		}
	}
	return Video{}, false
}

func (d *description) video(index int, s stream) Video {
	m := &d.streams[index]
	v := Video{Remote: s.remote, RemoteRTCP: s.remoteRTCP, Keys: s.keys, VideoLine: VideoLine{
		Index: index, Profile: s.profile, Direction: s.direction.Mirror(), Mux: s.mux, Bitrate: cmp.Or(m.bitrate, d.session.bitrate),
	}}
	v.Profile.Transport, v.Profile.Mid = m.word(2), m.mid()
	if s.heldByAddress {
		v.Direction = narrow(v.Direction, RecvOnly)
	}
	for _, p := range s.payloads {
		if f, usable := p.videoFormat(); usable && !v.Formats.Has(f.Codec) {
			v.Formats = append(v.Formats, f)
		}
	}
	v.Formats = v.Formats.bounded()
	// Feedback is noted for the whole line, so the formats that are preferred decide.
	preferred, targets := v.Formats.ForRooms(), []string{"*"}
	if len(preferred) == 0 {
		preferred = v.Formats
	}
	for _, f := range preferred {
		targets = append(targets, fmt.Sprint(f.PayloadType))
	}
	for _, a := range m.attributes {
		if target, kind, _ := strings.Cut(a.value, " "); a.key == "rtcp-fb" && slices.Contains(targets, target) {
			v.NACK, v.PLI, v.FIR = v.NACK || kind == "nack", v.PLI || kind == "nack pli", v.FIR || kind == "ccm fir"
		}
	}
	return v
}

// readBandwidth takes a b= line. TIAS (RFC 3890) has precedence, because it leaves the headers out.
func (s *section) readBandwidth(value string) {
	kind, number, _ := strings.Cut(strings.TrimSpace(value), ":")
	switch n, err := strconv.ParseUint(number, 10, 32); {
	case err != nil:
	case kind == "TIAS":
		s.bitrate = int(min(n, maxBitrate))
	case (kind == "AS" || kind == "CT") && s.bitrate == 0:
		s.bitrate = int(min(1000*n, maxBitrate))
	}
}

// ReadAnswer reads the answer to our offer of this line, and reports whether the peer has accepted it.
func (v VideoLine) ReadAnswer(answer []byte, audio Local) (Video, bool) {
	a, found := ReadVideo(answer, audio, v.Profile.Client)
	a.Formats = slices.DeleteFunc(a.Formats, func(f VideoFormat) bool { return !v.Formats.Has(f.Codec) })
	a.Direction, a.Mux, a.NACK = narrow(v.Direction, a.Direction), a.Mux && v.Mux, a.NACK && v.NACK
	return a, found && a.Index == v.Index && a.Profile.Keying == v.Profile.Keying && len(a.Formats) > 0
}

// VideoSection is a written VideoLine. The zero value is no video.
type VideoSection struct {
	Index int
	Text  string
}

// Write describes our end, at a port of the audio's address. peer is nil in an offer.
func (v VideoLine) Write(port uint16, ours Secrets, peer *Keys) VideoSection {
	var b strings.Builder
	line := func(format string, values ...any) { fmt.Fprintf(&b, format+"\r\n", values...) }
	optional := func(set bool, attribute string) {
		if set {
			line("a=%s", attribute)
		}
	}
	types := ""
	for _, f := range v.Formats {
		types += fmt.Sprint(" ", f.PayloadType)
	}
	line("m=video %d %s%s", port, v.Profile.transport(), types)
	if v.Bitrate > 0 {
		line("b=AS:%d", v.Bitrate/1000)
	}
	for _, f := range v.Formats {
		line("a=rtpmap:%d %s/%d", f.PayloadType, f.Codec.Encoding(), video.ClockRate)
		if fmtp := f.fmtp(); fmtp != "" {
			line("a=fmtp:%d %s", f.PayloadType, fmtp)
		}
	}
	v.Profile.writeStream(line, Local{Secrets: ours}, peer)
	optional(v.NACK, "rtcp-fb:* nack")
	optional(v.PLI, "rtcp-fb:* nack pli")
	optional(v.FIR, "rtcp-fb:* ccm fir")
	optional(v.Mux, "rtcp-mux")
	optional(v.Direction != SendRecv, v.Direction.String())
	return VideoSection{v.Index, b.String()}
}

// Into puts the section into a description of ours, in place of a refused stream or at the end. It never replaces the audio.
func (s VideoSection) Into(ours []byte) []byte {
	if s.Text == "" {
		return ours
	}
	var merged []byte
	index, replacing := -1, false
	for line := range strings.Lines(string(ours)) {
		if strings.HasPrefix(line, "m=") {
			index++
			if replacing = index == s.Index && words(line)[1] == "0"; replacing {
				merged = append(merged, s.Text...)
			}
		}
		if !replacing {
			merged = append(merged, line...)
		}
	}
	if index < s.Index {
		merged = append(merged, s.Text...)
	}
	return merged
}
