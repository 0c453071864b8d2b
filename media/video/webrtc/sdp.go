package webrtc

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/pion/sdp/v3"

	"github.com/conclave-voice/conclave/media/offeranswer"
	"github.com/conclave-voice/conclave/media/video"
	"github.com/conclave-voice/conclave/media/video/sfu"
)

// Limits of an offer. The meeting page's has 16 streams and some 25 kB.
const maxOffer, maxStreams, maxFormats = 64 << 10, 32, 64

// negotiation is an offer, and what we accept of it. Streams that the browser only receives become slots, in their order.
type negotiation struct {
	keys    offeranswer.Keys
	streams []mediaStream
	peer    sfu.PeerConfig
}

type mediaStream struct {
	mid     string
	formats []sfu.Format
	rids    []string
	slot    *sfu.Slot // nil if the browser sends
}

func negotiate(offer string) (*negotiation, error) {
	if len(offer) > maxOffer {
		return nil, fmt.Errorf("the offer has more than %d bytes; limit its codecs to VP8, H.264 and RTX", maxOffer)
	}
	var d sdp.SessionDescription
	if err := d.UnmarshalString(offer); err != nil {
		return nil, fmt.Errorf("the offer is not SDP: %.100s", err)
	}
	if n := len(d.MediaDescriptions); n == 0 || n > maxStreams {
		return nil, fmt.Errorf("the offer has %d streams; offer 1 to %d", n, maxStreams)
	}
	first := func(key string) string {
		value, found := d.MediaDescriptions[0].Attribute(key)
		if !found {
			value, _ = d.Attribute(key)
		}
		return value
	}
	n := &negotiation{peer: sfu.PeerConfig{NACK: true, CNAME: offeranswer.CNAME(rand.Uint32())}}
	n.keys.Fingerprint = strings.ToLower(first("fingerprint"))
	n.keys.ICE = offeranswer.Credentials{Ufrag: first("ice-ufrag"), Password: first("ice-pwd")}
	if n.keys.Fingerprint == "" || n.keys.ICE.Ufrag == "" {
		return nil, errors.New("the offer lacks a=fingerprint or a=ice-ufrag")
	}
	ssrc := 1 + rand.Uint32()>>1
	for i, m := range d.MediaDescriptions {
		if err := n.add(m, sfu.Slot{SSRC: ssrc + uint32(2*i), RTX: ssrc + uint32(2*i+1)}); err != nil {
			return nil, fmt.Errorf("stream %d of the offer: %w", i+1, err)
		}
	}
	return n, nil
}

func (n *negotiation) add(m *sdp.MediaDescription, slot sfu.Slot) error {
	s := mediaStream{formats: formatsOf(m)}
	s.mid, _ = m.Attribute("mid")
	if m.MediaName.Media != "video" || s.mid == "" || len(s.formats) == 0 {
		return errors.New("it must be video with a=mid, and have VP8 or H.264 Constrained Baseline")
	}
	for _, a := range m.Attributes {
		first, rest, _ := strings.Cut(a.Value, " ")
		if a.Key == "extmap" {
			n.addExtension(first, rest)
		} else if a.Key == "rid" && strings.HasPrefix(rest, "send") && len(s.rids) < video.MaxLayers {
			s.rids = append(s.rids, first)
		}
	}
	if _, receives := m.Attribute("recvonly"); !receives {
		n.peer.In = append(n.peer.In, s.formats...)
	} else if n.peer.Out != nil && !slices.Equal(n.peer.Out, s.formats) {
		return errors.New("all streams that are received must have the same codecs")
	} else {
		s.slot, n.peer.Slots, n.peer.Out = &slot, append(n.peer.Slots, slot), s.formats
	}
	n.streams = append(n.streams, s)
	return nil
}

// addExtension takes only ids that fit a one-byte header (RFC 8285 section 4.2).
func (n *negotiation) addExtension(number, uri string) {
	number, _, _ = strings.Cut(number, "/")
	id, err := strconv.Atoi(number)
	if err != nil || id < 1 || id > 14 {
		return
	}
	switch ids := &n.peer.Extensions; uri {
	case sdp.SDESMidURI:
		ids.Mid = uint8(id)
	case sdp.SDESRTPStreamIDURI:
		ids.Rid = uint8(id)
	case sdp.SDESRepairRTPStreamIDURI:
		ids.RepairedRid = uint8(id)
	case sdp.TransportCCURI:
		ids.TransportSequence = uint8(id)
	}
}

// formatsOf returns the first usable format of each codec, in the order of the offer.
func formatsOf(m *sdp.MediaDescription) (formats []sfu.Format) {
	names, parameters := map[string]string{}, map[string]string{}
	for _, a := range m.Attributes {
		if number, value, _ := strings.Cut(strings.ToLower(a.Value), " "); a.Key == "rtpmap" {
			names[number] = value
		} else if a.Key == "fmtp" {
			parameters[number] = value + ";"
		}
	}
	numbers := m.MediaName.Formats[:min(len(m.MediaName.Formats), maxFormats)]
	for _, number := range numbers {
		f := sfu.Format{Codec: codecOf(names[number], parameters[number]), PayloadType: payloadType(number)}
		if f.Codec == 0 || f.PayloadType == 0 || slices.ContainsFunc(formats, func(other sfu.Format) bool { return other.Codec == f.Codec }) {
			continue
		}
		for _, repair := range numbers {
			if names[repair] == "rtx/90000" && strings.Contains(parameters[repair], "apt="+number+";") {
				f.RTX = payloadType(repair)
			}
		}
		formats = append(formats, f)
	}
	return formats
}

func codecOf(name, parameters string) video.Codec {
	switch {
	case name == "vp8/90000":
		return video.VP8
	case name == "h264/90000" && strings.Contains(parameters, "packetization-mode=1") && strings.Contains(parameters, "profile-level-id=42e0"):
		return video.H264
	}
	return 0
}

// payloadType returns 0 for an invalid number.
func payloadType(number string) uint8 {
	if n, err := strconv.ParseUint(number, 10, 7); err == nil {
		return uint8(n)
	}
	return 0
}

// hostPriority is that of a candidate at an interface (RFC 8445 section 5.1.2.1).
const hostPriority = 126<<24 | 65535<<8 | 255

// answer bundles all streams at one address.
func (n *negotiation) answer(at netip.AddrPort, secrets offeranswer.Secrets) string {
	var b strings.Builder
	line := func(format string, values ...any) { fmt.Fprintf(&b, format+"\r\n", values...) }
	var mids []string
	for _, s := range n.streams {
		mids = append(mids, s.mid)
	}
	ice := secrets.ICE(n.keys.ICE)
	line("v=0\r\no=- %d 1 IN IP4 0.0.0.0\r\ns=Conclave\r\nt=0 0", rand.Uint32())
	line("a=ice-lite\r\na=ice-ufrag:%s\r\na=ice-pwd:%s", ice.Ufrag, ice.Password)
	line("a=fingerprint:%s\r\na=group:BUNDLE %s", secrets.Fingerprint(), strings.Join(mids, " "))
	for i, s := range n.streams {
		s.writeFormats(line)
		line("a=mid:%s\r\na=setup:passive\r\na=rtcp-mux\r\na=rtcp-rsize", s.mid)
		if i == 0 {
			line("a=candidate:1 1 udp %d %s %d typ host\r\na=end-of-candidates", hostPriority, at.Addr(), at.Port())
		}
		s.writeDirection(line, &n.peer)
	}
	return b.String()
}

func (s *mediaStream) writeFormats(line func(string, ...any)) {
	numbers := ""
	for _, f := range s.formats {
		numbers += fmt.Sprint(" ", f.PayloadType)
		if f.RTX != 0 {
			numbers += fmt.Sprint(" ", f.RTX)
		}
	}
	line("m=video 9 UDP/TLS/RTP/SAVPF%s\r\nc=IN IP4 0.0.0.0", numbers)
	for _, f := range s.formats {
		line("a=rtpmap:%d %s/%d", f.PayloadType, f.Codec, video.ClockRate)
		for _, feedback := range []string{"nack", "nack pli", "transport-cc"} {
			line("a=rtcp-fb:%d %s", f.PayloadType, feedback)
		}
		if f.Codec == video.H264 {
			line("a=fmtp:%d level-asymmetry-allowed=1;packetization-mode=1;profile-level-id=42e01f", f.PayloadType)
		}
		if f.RTX != 0 {
			line("a=rtpmap:%d rtx/%d\r\na=fmtp:%d apt=%d", f.RTX, video.ClockRate, f.RTX, f.PayloadType)
		}
	}
}

func (s *mediaStream) writeDirection(line func(string, ...any), peer *sfu.PeerConfig) {
	extension := func(id uint8, uri string) {
		if id != 0 {
			line("a=extmap:%d %s", id, uri)
		}
	}
	extension(peer.Extensions.TransportSequence, sdp.TransportCCURI)
	extension(peer.Extensions.Mid, sdp.SDESMidURI)
	if slot := s.slot; slot != nil {
		line("a=sendonly\r\na=msid:%[1]d %[1]d\r\na=ssrc:%[1]d cname:%[2]s", slot.SSRC, peer.CNAME)
		if s.formats[0].RTX != 0 {
			line("a=ssrc:%d cname:%s\r\na=ssrc-group:FID %d %d", slot.RTX, peer.CNAME, slot.SSRC, slot.RTX)
		}
		return
	}
	line("a=recvonly")
	if len(s.rids) > 0 {
		extension(peer.Extensions.Rid, sdp.SDESRTPStreamIDURI)
		extension(peer.Extensions.RepairedRid, sdp.SDESRepairRTPStreamIDURI)
		for _, rid := range s.rids {
			line("a=rid:%s recv", rid)
		}
		line("a=simulcast:recv %s", strings.Join(s.rids, ";"))
	}
}
