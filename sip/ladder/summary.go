package ladder

import (
	"bytes"
	"cmp"
	"strconv"
	"strings"
	"unicode"
)

// summary holds the traced fields of a message.
type summary struct {
	method  string // for a response, that of its request
	status  int    // 0 for a request
	reason  string
	cseq    uint32
	initial bool // it belongs to no dialog yet
	media   string
}

const (
	// maxReason limits the length of a reason phrase, and maxCodecs the number of codecs listed.
	maxReason = 60
	maxCodecs = 3
)

// callIDOf finds the Call-ID, which decides whether the rest is parsed. It copies nothing.
func callIDOf(raw []byte) []byte {
	for len(raw) > 0 {
		var line []byte
		line, raw, _ = bytes.Cut(raw, []byte("\n"))
		if line = bytes.TrimRight(line, "\r"); len(line) == 0 {
			return nil
		}
		if line[0]|0x20 != 'c' && line[0]|0x20 != 'i' {
			continue
		}
		if name, value, found := bytes.Cut(line, []byte(":")); found && isNamed(name, "call-id", "i") {
			return bytes.TrimSpace(value)
		}
	}
	return nil
}

func isNamed(name []byte, long, short string) bool {
	name = bytes.TrimRight(name, " \t")
	return len(name) == len(long) && strings.EqualFold(string(name), long) || len(name) == len(short) && strings.EqualFold(string(name), short)
}

// summarize parses a message. ok is false if that fails.
func summarize(raw []byte) (s summary, ok bool) {
	head, body, _ := bytes.Cut(bytes.TrimLeft(raw, "\r\n"), []byte("\r\n\r\n"))
	first, rest, _ := bytes.Cut(head, []byte("\r\n"))
	s.initial = true
	for line := range bytes.SplitSeq(rest, []byte("\r\n")) {
		name, value, found := bytes.Cut(line, []byte(":"))
		if !found {
			continue
		}
		switch {
		case isNamed(name, "cseq", "cseq"):
			number, method, _ := strings.Cut(strings.TrimSpace(string(value)), " ")
			n, err := strconv.ParseUint(number, 10, 32)
			if err != nil {
				return s, false
			}
			s.cseq, s.method = uint32(n), readable(strings.TrimSpace(method), 16)
		case isNamed(name, "to", "t"):
			s.initial = !bytes.Contains(bytes.ToLower(value), []byte(";tag="))
		}
	}
	if text, response := strings.CutPrefix(string(first), "SIP/2.0 "); response {
		code, reason, _ := strings.Cut(text, " ")
		status, err := strconv.Atoi(code)
		if err != nil {
			return s, false
		}
		s.status, s.reason, s.initial = status, readable(reason, maxReason), false
	}
	s.media = mediaOf(body)
	return s, s.method != ""
}

// readable sanitizes and truncates untrusted text for display.
func readable(text string, most int) string {
	text = strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return '?'
		}
		return r
	}, strings.ToValidUTF8(text, "?"))
	if runes := []rune(text); len(runes) > most {
		return string(runes[:most-1]) + "…"
	}
	return text
}

// staticPayloadTypes names the payload types that need no rtpmap (RFC 3551).
var staticPayloadTypes = map[string]string{"0": "PCMU", "3": "GSM", "4": "G723", "8": "PCMA", "9": "G722", "18": "G729"}

// mediaOf summarizes the audio of an SDP body: the codecs in order of preference, or that the call is on hold.
func mediaOf(body []byte) string {
	if !bytes.HasPrefix(body, []byte("v=0")) {
		return ""
	}
	var types, codecs []string
	names, audio, word := map[string]string{}, false, ""
	for line := range strings.Lines(string(body)) {
		line = strings.TrimSpace(line)
		if kind, is := strings.CutPrefix(line, "m="); is {
			fields := strings.Fields(kind)
			if audio = len(fields) > 3 && fields[0] == "audio" && types == nil; audio {
				types = fields[3:]
				if fields[1] == "0" {
					return "no audio"
				}
			}
			continue
		}
		switch attribute, _ := strings.CutPrefix(line, "a="); {
		case attribute == "sendonly" || attribute == "inactive" || attribute == "recvonly":
			word = attribute
		case audio && strings.HasPrefix(attribute, "rtpmap:"):
			number, name, _ := strings.Cut(strings.TrimPrefix(attribute, "rtpmap:"), " ")
			name, _, _ = strings.Cut(name, "/")
			names[number] = name
		}
	}
	for _, t := range types {
		name := cmp.Or(names[t], staticPayloadTypes[t])
		if name != "" && !strings.EqualFold(name, "telephone-event") && !strings.EqualFold(name, "CN") {
			codecs = append(codecs, readable(name, 12))
		}
	}
	if len(codecs) > maxCodecs {
		codecs = append(codecs[:maxCodecs], "…")
	}
	if word != "" {
		codecs = append(codecs, word)
	}
	return strings.Join(codecs, " ")
}
