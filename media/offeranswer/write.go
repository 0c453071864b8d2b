package offeranswer

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"net/netip"
	"strconv"
	"time"

	"github.com/conclave-voice/conclave/media/codec"
)

// write describes our end: the session, and the audio stream with the given formats among
// those that were refused. Of m it takes the payload types of events and comfort noise, the
// packet time, multiplexing, extended reports, the profile and the direction. peer is nil in an offer.
func write(l Local, transport string, formats []codec.Format, m Media, others Refused, peer *Keys) []byte {
	var b bytes.Buffer
	b.Grow(256 + 40*len(formats))
	line := func(format string, values ...any) {
		fmt.Fprintf(&b, format, values...)
		b.WriteString("\r\n")
	}
	writeOrigin(line, l)
	m.Profile.writeSession(line)
	b.WriteString(others.Before)
	fmt.Fprintf(&b, "m=audio %d %s", l.Addr.Port(), transport)
	b.Write(appendCodecs(b.AvailableBuffer(), formats, m, l.terse))
	m.Profile.writeStream(line, l, peer)
	if l.RTCP != 0 && l.RTCP != l.Addr.Port()+1 {
		line("a=rtcp:%d", l.RTCP)
	}
	if m.Mux {
		line("a=rtcp-mux")
	}
	if l.SSRC != 0 {
		line("a=ssrc:%d cname:%s", l.SSRC, CNAME(l.SSRC))
	}
	line("a=ptime:%d", m.PacketTime/time.Millisecond)
	line("a=maxptime:%d", codec.MaxPacketTime/time.Millisecond)
	if m.XR {
		line("a=%s:%s", extendedReports, voipMetrics)
	}
	line("a=%s", m.Direction)
	b.WriteString(others.After)
	return bytes.Clone(b.Bytes()) // a call keeps it, but not the spare capacity
}

// writeOrigin writes the lines with which each of our descriptions begins.
func writeOrigin(line func(string, ...any), l Local) {
	host := family(l.Addr.Addr()) + " " + l.Addr.Addr().String()
	line("v=0")
	line("o=- %d %d IN %s", l.SessionID, l.Version, host)
	line("s=Conclave")
	line("c=IN %s", host)
	line("t=0 0")
}

// splitOrigin splits a description of ours around the session's id and version.
func splitOrigin(description []byte) (session, version, rest []byte) {
	words := bytes.SplitN(description, []byte(" "), 4)
	if len(words) < 4 {
		return nil, nil, description
	}
	return words[1], words[2], words[3]
}

// Unchanged reports whether two descriptions of ours differ at most in their versions.
func Unchanged(a, b []byte) bool {
	sessionA, _, restA := splitOrigin(a)
	sessionB, _, restB := splitOrigin(b)
	return bytes.Equal(sessionA, sessionB) && bytes.Equal(restA, restB)
}

// VersionOf returns the version of a description of ours.
func VersionOf(description []byte) uint64 {
	_, version, _ := splitOrigin(description)
	n, _ := strconv.ParseUint(string(version), 10, 64) // write has made it
	return n
}

// CNAME returns an opaque name for one of our sources, for SDP and RTCP (RFC 7022).
func CNAME(ssrc uint32) string { return string(AppendCNAME(nil, ssrc)) }

// AppendCNAME is CNAME without an allocation.
func AppendCNAME(b []byte, ssrc uint32) []byte {
	var octets [4]byte
	binary.BigEndian.PutUint32(octets[:], ssrc)
	return hex.AppendEncode(b, octets[:])
}

// appendCodecs ends an m= line with its payload types, and describes each of them.
func appendCodecs(b []byte, formats []codec.Format, m Media, terse bool) []byte {
	list := append(make([]codec.Format, 0, 32), formats...)
	clock := formats[0].ClockRate
	if m.DTMF != 0 {
		events := codec.Format{Name: telephoneEvent, PayloadType: int(m.DTMF), ClockRate: cmp.Or(m.DTMFClock, clock), Fmtp: "0-15"}
		list = append(list, events)
	}
	if m.ComfortNoise != 0 {
		list = append(list, codec.Format{Name: comfortNoise, PayloadType: int(m.ComfortNoise), ClockRate: clock})
	}
	number := func(prefix string, n int) { b = strconv.AppendInt(append(b, prefix...), int64(n), 10) }
	word := func(text string) { b = append(append(b, ' '), text...) }
	for _, f := range list {
		number(" ", f.PayloadType)
	}
	for _, f := range list {
		if !terse || f.PayloadType >= firstDynamic {
			number("\r\na=rtpmap:", f.PayloadType)
			word(f.Name)
			number("/", f.ClockRate)
			if f.Channels > 1 {
				number("/", f.Channels)
			}
		}
		if f.Fmtp != "" {
			number("\r\na=fmtp:", f.PayloadType)
			word(f.Fmtp)
		}
	}
	return append(b, "\r\n"...)
}

func family(a netip.Addr) string {
	if a.Is6() {
		return "IP6"
	}
	return "IP4"
}
