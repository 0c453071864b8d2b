package dtmf

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"mime"
	"strconv"
	"strings"
	"time"
)

var (
	// ErrContentType: the INFO carries something else. SIP's answer is 415.
	ErrContentType = errors.New("not a DTMF body")
	// ErrInfo: a DTMF body that cannot be understood. SIP's answer is 400.
	ErrInfo = errors.New("malformed DTMF body")
)

// eventType is the content type of a telephone event.
const eventType = "audio/telephone-event"

const (
	maxInfo         = 1024 // octets of the largest body that is read; real ones have some 30
	defaultDuration = 250 * time.Millisecond
	maxInfoDuration = 60 * time.Second
)

// Info is a report on a key press in the body of a SIP INFO.
type Info struct {
	Digit    Digit
	Duration time.Duration
	// Held is set for a telephone event without its E bit. Further reports on the same press may follow.
	Held bool
}

// Continues reports whether i is about the same press as the previous report, which came the given time earlier.
func (i Info) Continues(previous Info, elapsed time.Duration) bool {
	if !previous.Held || i.Digit != previous.Digit {
		return false
	}
	// An endpoint that never sets the E bit reports each press once. Its reports are further apart than a press is long.
	return !i.Held || i.Duration > previous.Duration && elapsed <= i.Duration
}

// ParseInfo reads the body of a SIP INFO that carries one digit:
//
//	application/dtmf-relay   Signal=5 and Duration=160, a line each, in ms
//	application/dtmf         5
//	audio/telephone-event    the four octets of RFC 4733 section 2.3, at 8 kHz
//
// These have no standard, so the known variants are accepted: either text under any of the types, letters of either case, spaces around
// "=", any line ends, further lines, the event codes 10 to 15 in place of * # A B C D, and a missing or zero duration, which means 250 ms.
// The error wraps ErrContentType or ErrInfo.
func ParseInfo(contentType string, body []byte) (Info, error) {
	media, _, err := mime.ParseMediaType(contentType)
	// A broken parameter does not matter: none has a meaning here.
	if err != nil && !errors.Is(err, mime.ErrInvalidMediaParameter) {
		return Info{}, fmt.Errorf("%w: content type %q", ErrContentType, contentType)
	}
	if media != "application/dtmf-relay" && media != "application/dtmf" && media != eventType {
		return Info{}, fmt.Errorf("%w: content type %q, want application/dtmf-relay, application/dtmf or %s", ErrContentType, media, eventType)
	}
	if len(body) > maxInfo {
		return Info{}, fmt.Errorf("%w: %d octets, at most %d are read", ErrInfo, len(body), maxInfo)
	}
	if event, isEvent := eventInfo(body); isEvent && media == eventType {
		return event, nil
	}
	digit, duration, err := parseText(body)
	return Info{Digit: digit, Duration: duration}, err
}

// eventInfo reads a telephone event, which some endpoints follow with a line end. The code of a digit is not a printable character.
func eventInfo(body []byte) (Info, bool) {
	if len(body) < PayloadSize || int(body[0]) >= len(digitsByCode) || len(bytes.TrimSpace(body[PayloadSize:])) > 0 {
		return Info{}, false
	}
	duration := time.Duration(binary.BigEndian.Uint16(body[2:])) * time.Second / sampleRate
	return Info{Digit: Digit(digitsByCode[body[0]]), Duration: cmp.Or(duration, defaultDuration), Held: body[1]&endBit == 0}, true
}

func parseText(body []byte) (Digit, time.Duration, error) {
	if !bytes.ContainsRune(body, '=') {
		d, err := parseSignal(string(body))
		if err != nil {
			return 0, 0, err
		}
		return d, defaultDuration, nil
	}
	return parseLines(string(body))
}

// parseLines reads "name=value" lines. A name that is given twice is refused: one
// would have to guess which is meant.
func parseLines(body string) (d Digit, duration time.Duration, err error) {
	timed := false
	for line := range strings.FieldsFuncSeq(body, func(r rune) bool { return r == '\r' || r == '\n' }) {
		name, value, found := strings.Cut(line, "=")
		name = strings.TrimSpace(name)
		switch {
		case !found && name != "":
			return 0, 0, fmt.Errorf("%w: line %q has no =", ErrInfo, line)
		case strings.EqualFold(name, "Signal"):
			if d != 0 {
				return 0, 0, fmt.Errorf("%w: two signals", ErrInfo)
			}
			if d, err = parseSignal(value); err != nil {
				return 0, 0, err
			}
		case strings.EqualFold(name, "Duration"):
			if timed {
				return 0, 0, fmt.Errorf("%w: two durations", ErrInfo)
			}
			timed = true
			if duration, err = parseDuration(value); err != nil {
				return 0, 0, err
			}
		}
	}
	if d == 0 {
		return 0, 0, fmt.Errorf("%w: no Signal line", ErrInfo)
	}
	if duration == 0 {
		duration = defaultDuration
	}
	return d, duration, nil
}

func parseSignal(text string) (Digit, error) {
	text = strings.ToUpper(strings.TrimSpace(text))
	if len(text) == 1 && Digit(text[0]).Valid() {
		return Digit(text[0]), nil
	}
	// Two digits are an event code, as in RFC 4733.
	if code, err := strconv.ParseUint(text, 10, 8); err == nil && len(text) == 2 && code >= 10 && int(code) < len(digitsByCode) {
		return Digit(digitsByCode[code]), nil
	}
	return 0, fmt.Errorf("%w: signal %q is not a DTMF digit, want one of %s", ErrInfo, text, digitsByCode)
}

func parseDuration(text string) (time.Duration, error) {
	ms, err := strconv.ParseUint(strings.TrimSpace(text), 10, 32)
	if d := time.Duration(ms) * time.Millisecond; err == nil && d <= maxInfoDuration {
		return d, nil
	}
	return 0, fmt.Errorf("%w: duration %q is not a number of ms up to %d", ErrInfo, text, maxInfoDuration.Milliseconds())
}
