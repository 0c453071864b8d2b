package offeranswer

import (
	"cmp"
	"fmt"
	"strings"
)

// Limits of the SDP parser. Browser offers with video, the longest known, have about 200 lines, 3 streams and 8,000 bytes.
const (
	maxSize    = 64 << 10 // bytes
	maxLines   = 2000
	maxStreams = 64
)

// description holds the parts of a session description (RFC 8866) that negotiation needs.
//
// Parsing is lenient: peers send c= after t=, no s=, all kinds of line ends, and unknown media types. None of these makes the audio
// ambiguous, so none is an error. Unneeded lines are ignored.
type description struct {
	session section
	streams []section
}

// section is a media section, or the session section before the first m= line.
type section struct {
	media      []string // the words of the m= line
	connection []string // the words of c=; nil if absent
	attributes []attribute
	bitrate    int // of b=, in bit/s; 0 if there is none
}

// attribute is an a= line; the key is in lower case.
type attribute struct{ key, value string }

func read(text []byte) (*description, error) {
	if len(text) > maxSize {
		return nil, fmt.Errorf("%w: %d bytes, at most %d are read", ErrMalformed, len(text), maxSize)
	}
	d := new(description)
	at := &d.session
	lines, known := 0, false
	for line := range strings.FieldsFuncSeq(string(text), isLineEnd) {
		lines++
		if lines > maxLines {
			return nil, fmt.Errorf("%w: more than %d lines", ErrMalformed, maxLines)
		}
		kind, value, _ := strings.Cut(line, "=")
		switch strings.TrimSpace(kind) {
		case "v":
			known = true
		case "m":
			if len(d.streams) == maxStreams {
				return nil, fmt.Errorf("%w: more than %d streams", ErrMalformed, maxStreams)
			}
			known = true
			d.streams = append(d.streams, section{media: words(value)})
			at = &d.streams[len(d.streams)-1]
		case "c":
			if at.connection == nil { // more than one are for layered multicast
				at.connection = words(value)
			}
		case "b":
			at.readBandwidth(value)
		case "a":
			key, value, _ := strings.Cut(value, ":")
			at.attributes = append(at.attributes, attribute{strings.ToLower(strings.TrimSpace(key)), strings.TrimSpace(value)})
		}
	}
	if !known {
		return nil, fmt.Errorf("%w: neither a v= nor an m= line", ErrMalformed)
	}
	return d, nil
}

func isLineEnd(r rune) bool { return r == '\r' || r == '\n' }

// words splits at blanks and control characters, which keeps them out of answers.
func words(s string) []string {
	return strings.FieldsFunc(s, func(r rune) bool { return r <= ' ' })
}

// attribute looks in the stream and then in the session, where many peers put media attributes.
func (d *description) attribute(of *section, key string) (string, bool) {
	for _, s := range []*section{of, &d.session} {
		for _, a := range s.attributes {
			if a.key == key {
				return a.value, true
			}
		}
	}
	return "", false
}

// word returns field i of the m= line (media, port, transport, formats), or "".
func (s *section) word(i int) string {
	if i < len(s.media) {
		return s.media[i]
	}
	return ""
}

// formats returns the format list of the m= line: for RTP, payload types.
func (s *section) formats() []string { return s.media[min(3, len(s.media)):] }

// refused returns the m= line with port 0, which rejects the stream (RFC 3264 section 6). Missing mandatory fields are filled in.
func (s *section) refused() string {
	kind := cmp.Or(s.word(0), "audio")
	transport := cmp.Or(s.word(2), "RTP/AVP")
	formats := cmp.Or(strings.Join(s.formats(), " "), "0")
	lines := "m=" + kind + " 0 " + transport + " " + formats + "\r\n"
	if mid := s.mid(); mid != "" { // browsers reject an answer without it
		lines += "a=mid:" + mid + "\r\n"
	}
	return lines
}

// otherStreams returns the lines of all streams except index, for answers and later offers.
func (d *description) otherStreams(index int) Refused {
	var before, after strings.Builder
	for i := range d.streams {
		switch {
		case i < index:
			before.WriteString(d.streams[i].refused())
		case i > index:
			after.WriteString(d.streams[i].refused())
		}
	}
	return Refused{Before: before.String(), After: after.String()}
}
