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

const (
	// h264Baseline is the profile-level-id of our offers: Constrained Baseline at level 3.1, which browsers encode and decode.
	h264Baseline = 0x42e01f
	// h264Default applies if a format has none (RFC 6184 section 8.1).
	h264Default = 0x42000a
	// maxBitrate bounds what is read from a b= line.
	maxBitrate = 100_000_000
)

// VideoFormat is a video codec with its payload type.
type VideoFormat struct {
	Codec        video.Codec `json:"Codec"`
	PayloadType  uint8       `json:"PayloadType"`
	ProfileLevel uint32      `json:"ProfileLevel"` // of H.264
}

// VideoLine is an m= line of video, without its addresses and keys.
type VideoLine struct {
	Index     int           `json:"Index"`   // among the m= lines
	Formats   []VideoFormat `json:"Formats"` // one for each codec
	Profile   Profile       `json:"Profile"`
	Direction Direction     `json:"Direction"` // as seen from us
	Mux       bool          `json:"Mux"`
	Bitrate   int           `json:"Bitrate"` // the most bit/s that its author wants to receive; 0 if it has not said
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

// NewVideoLine returns the line for the first offer of a call. Unknown codecs are left out.
func NewVideoLine(codecs []string) VideoLine {
	v := VideoLine{Index: 1, PLI: true, FIR: true}
	for _, f := range []VideoFormat{{video.VP8, 120, 0}, {video.H264, 121, h264Baseline}} {
		if slices.Contains(codecs, f.Codec.String()) {
			v.Formats = append(v.Formats, f)
		}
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
	targets := []string{"*"}
	for _, p := range s.payloads {
		if f, usable := p.videoFormat(); usable && !v.Has(f.Codec) {
			v.Formats, targets = append(v.Formats, f), append(targets, fmt.Sprint(p.number))
		}
	}
	for _, a := range m.attributes {
		if target, kind, _ := strings.Cut(a.value, " "); a.key == "rtcp-fb" && slices.Contains(targets, target) {
			v.NACK, v.PLI, v.FIR = v.NACK || kind == "nack", v.PLI || kind == "nack pli", v.FIR || kind == "ccm fir"
		}
	}
	return v
}

// videoFormat accepts H.264 only as browsers have it, because nothing is transcoded or repacketized.
func (p payload) videoFormat() (_ VideoFormat, usable bool) {
	switch {
	case likeRTCP(p.number):
	case p.named(video.VP8.String(), video.ClockRate):
		return VideoFormat{Codec: video.VP8, PayloadType: p.number}, true
	case p.named(video.H264.String(), video.ClockRate):
		id, fragments := uint64(h264Default), false
		for _, parameter := range words(strings.ReplaceAll(strings.ToLower(p.fmtp), ";", " ")) {
			if value, is := strings.CutPrefix(parameter, "profile-level-id="); is {
				id, _ = strconv.ParseUint(value, 16, 24)
			}
			fragments = fragments || parameter == "packetization-mode=1"
		}
		profile, level := id&^0xff, min(id&0xff, h264Baseline&0xff)
		return VideoFormat{video.H264, p.number, uint32(profile | level)}, fragments && id>>16 == h264Baseline>>16
	}
	return VideoFormat{}, false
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

// Has reports whether the line has a codec.
func (v VideoLine) Has(c video.Codec) bool {
	return slices.ContainsFunc(v.Formats, func(f VideoFormat) bool { return f.Codec == c })
}

// WithOneCodec returns the line with only the preferred codec, or else with its first.
func (v VideoLine) WithOneCodec(preferred video.Codec) VideoLine {
	i := max(slices.IndexFunc(v.Formats, func(f VideoFormat) bool { return f.Codec == preferred }), 0)
	v.Formats = v.Formats[i : i+1]
	return v
}

// ReadAnswer reads the answer to our offer of this line, and reports whether the peer has accepted it.
func (v VideoLine) ReadAnswer(answer []byte, audio Local) (Video, bool) {
	a, found := ReadVideo(answer, audio, v.Profile.Client)
	a.Formats = slices.DeleteFunc(a.Formats, func(f VideoFormat) bool { return !v.Has(f.Codec) })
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
		line("a=rtpmap:%d %s/%d", f.PayloadType, f.Codec, video.ClockRate)
		if f.Codec == video.H264 {
			line("a=fmtp:%d profile-level-id=%06x;packetization-mode=1", f.PayloadType, f.ProfileLevel)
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
