package offeranswer

import (
	"fmt"
	"strings"
)

// What is read of a session description. Offers of browsers with video, the longest that we
// know, have some 200 lines, 3 streams and 8,000 bytes.
const (
	maxSize    = 64 << 10 // bytes
	maxLines   = 2000
	maxStreams = 64
)

// description is a session description (RFC 8866), with what a negotiation needs of it.
//
// It is read as it is meant: what peers send has c= behind t=, no s=, line ends of all kinds,
// and streams of sorts that nobody here knows. No such line leaves a doubt about the audio, so
// none is an error, and lines that are not needed are not looked at.
type description struct {
	session section
	streams []section
}

// section is what belongs to one m= line, or, before the first one, to the session.
type section struct {
	media      []string // the words of the m= line
	connection []string // those of c=; nil: there is none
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
		if lines++; lines > maxLines {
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

// words splits at blanks and control characters, which so never get into an answer.
func words(s string) []string {
	return strings.FieldsFunc(s, func(r rune) bool { return r <= ' ' })
}

// attribute finds one of a stream, else of the session: many peers say there what belongs to
// the stream.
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

// word is one of the m= line: of the media, port, transport and formats. What is missing is "".
func (s *section) word(i int) string {
	if i < len(s.media) {
		return s.media[i]
	}
	return ""
}

// formats are what the stream may consist of: payload types, where it is RTP.
func (s *section) formats() []string { return s.media[min(3, len(s.media)):] }

// refused is the m= line as it came, with port 0: our word on a stream that we do not take
// (RFC 3264 section 6). Where it lacks words it gets some, for the line must have them.
func (s *section) refused() string {
	kind, transport, formats := s.word(0), s.word(2), strings.Join(s.formats(), " ")
	if kind == "" {
		kind = "audio"
	}
	if transport == "" {
		transport = "RTP/AVP"
	}
	if formats == "" {
		formats = "0"
	}
	lines := "m=" + kind + " 0 " + transport + " " + formats + "\r\n"
	if mid := s.mid(); mid != "" { // browsers take no answer without it
		lines += "a=mid:" + mid + "\r\n"
	}
	return lines
}

// beside are the lines of all streams but one, as they stand in answers and later offers.
func (d *description) beside(index int) Refused {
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
