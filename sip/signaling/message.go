package signaling

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
	"unsafe"
)

// maxMessage is the size of the largest message that is read, in bytes.
const maxMessage = 65535

// field is one header field, unfolded. The key is the long name in lower case.
type field struct{ key, value string }

// message is a SIP message split into its parts. Values are verbatim, so that responses can repeat them exactly (RFC 3261 section
// 8.2.6.2).
type message struct {
	flow flow

	method, uri, version string // of a request
	status               int    // of a response
	reason               string
	fields               []field
	body                 []byte
	spelled              map[string]string // the original names of X- and P- fields, by key
}

func (m *message) isRequest() bool { return m.method != "" }

// compactNames are the short forms of header field names.
var compactNames = map[string]string{
	"a": "accept-contact", "b": "referred-by", "c": "content-type", "e": "content-encoding", "f": "from",
	"i": "call-id", "k": "supported", "l": "content-length", "m": "contact", "o": "event", "r": "refer-to",
	"s": "subject", "t": "to", "u": "allow-events", "v": "via", "x": "session-expires",
}

// commonKeys spares the usual spellings an allocation.
var commonKeys = map[string]string{
	"Via": "via", "From": "from", "To": "to", "Call-ID": "call-id", "CSeq": "cseq", "Contact": "contact", "Expires": "expires",
	"Max-Forwards": "max-forwards", "Authorization": "authorization", "User-Agent": "user-agent", "Allow": "allow",
	"Supported": "supported", "Content-Length": "content-length", "Content-Type": "content-type",
}

func fieldKey(name string) string {
	if key, ok := commonKeys[name]; ok {
		return key
	}
	key := strings.ToLower(name)
	if long, ok := compactNames[key]; ok {
		return long
	}
	return key
}

// all returns the values of a header field, one per line.
func (m *message) all(key string) []string {
	var values []string
	for _, f := range m.fields {
		if f.key == key {
			values = append(values, f.value)
		}
	}
	return values
}

// get returns the first value of a header field, or "".
func (m *message) get(key string) string {
	for _, f := range m.fields {
		if f.key == key {
			return f.value
		}
	}
	return ""
}

func (m *message) count(key string) (n int) {
	for _, f := range m.fields {
		if f.key == key {
			n++
		}
	}
	return n
}

func (m *message) has(key string) bool {
	return slices.ContainsFunc(m.fields, func(f field) bool { return f.key == key })
}

// list returns the values of a comma-separated header field.
func (m *message) list(key string) []string {
	var values []string
	for _, f := range m.fields {
		for v, rest, more := "", f.value, f.key == key; more; {
			if v, rest, more = cutValue(rest, ','); v != "" {
				values = append(values, v)
			}
		}
	}
	return values
}

// hasToken reports whether a header's list contains token, ignoring case.
func (m *message) hasToken(key, token string) bool {
	return slices.ContainsFunc(m.list(key), func(v string) bool { return strings.EqualFold(v, token) })
}

// scan splits a message. It returns nil if raw is not SIP at all. With a refusal, the message has the fields that could be read.
func scan(raw []byte) (*message, *refusal) {
	lines, body, complete := cutHead(make([]string, 0, 32), bytes.TrimLeft(raw, "\r\n"))
	if len(lines) == 0 {
		return nil, nil
	}
	m, bad := scanStartLine(lines[0])
	if m == nil {
		return nil, nil
	}
	m.scanFields(lines[1:])
	m.body = body
	if !complete && bad == nil {
		bad = badRequest("Message Cut Off In The Header Fields")
	}
	return m, bad
}

// maxSharedHead bounds the memory that a substring of a REGISTER retains.
const maxSharedHead = 2048

func isRegister(raw []byte) bool { return bytes.HasPrefix(raw, []byte("REGISTER ")) }

// cutHead splits a message or body part at its first empty line; without one there is no body. Lines end in CRLF or, from some peers, LF.
// Any other CR becomes a space, so that an echoed value cannot start a line. complete is false if raw ends within a line. The lines are
// appended to head. raw must not change afterwards.
func cutHead(head []string, raw []byte) (_ []string, body []byte, complete bool) {
	// A dialog keeps some values for hours, so each line is a copy. readRegister copies the few that it keeps.
	shared := len(raw) <= maxSharedHead && isRegister(raw)
	for complete = true; complete && len(raw) > 0; {
		var line []byte
		line, raw, complete = bytes.Cut(raw, []byte("\n"))
		if line = bytes.TrimRight(line, "\r"); len(line) == 0 && complete {
			return head, raw, true
		}
		text := unsafe.String(unsafe.SliceData(line), len(line))
		if !shared {
			text = strings.Clone(text)
		}
		head = append(head, strings.ReplaceAll(text, "\r", " "))
	}
	return head, nil, complete
}

func scanStartLine(line string) (*message, *refusal) {
	if rest, ok := strings.CutPrefix(line, "SIP/2.0 "); ok {
		code, reason, _ := strings.Cut(rest, " ")
		status, err := strconv.Atoi(code)
		if err != nil || len(code) != 3 || status < 100 || status > 699 {
			return nil, nil
		}
		return &message{status: status, reason: reason}, nil
	}
	words := strings.Fields(line)
	if len(words) < 3 || !strings.HasPrefix(strings.ToUpper(words[len(words)-1]), "SIP/") || !isToken(words[0]) {
		return nil, nil
	}
	m := &message{method: words[0], uri: words[1], version: words[len(words)-1]}
	// Exactly one space, and none inside the URI or at the end (RFC 3261 section 7.1).
	if strings.Count(line, " ") != 2 || len(words) != 3 {
		return m, badRequest("Malformed Request-Line")
	}
	return m, nil
}

// scanFields parses header fields. It skips malformed lines (RFC 3261 section 8.2.2); a missing required field is detected later.
func (m *message) scanFields(lines []string) {
	m.fields = make([]field, 0, len(lines))
	for i := 0; i < len(lines); {
		next := i + 1
		for ; next < len(lines) && isFolded(lines[next]); next++ {
			lines[next] = strings.TrimSpace(lines[next])
		}
		name, value, ok := strings.Cut(strings.Join(lines[i:next], " "), ":")
		if name = strings.TrimRight(name, " \t"); ok && isToken(name) {
			m.fields = append(m.fields, field{fieldKey(name), strings.TrimSpace(value)})
			m.noteSpelling(name)
		}
		i = next
	}
}

func (m *message) noteSpelling(name string) {
	if !strings.HasPrefix(name, "X-") && !strings.HasPrefix(name, "P-") {
		return
	}
	if m.spelled == nil {
		m.spelled = map[string]string{}
	}
	m.spelled[fieldKey(name)] = name
}

// isFolded reports whether the line continues the previous one (RFC 3261 section 7.3.1).
func isFolded(line string) bool { return line != "" && (line[0] == ' ' || line[0] == '\t') }

// split cuts a value at a separator outside quotes and angle brackets, and trims
// the parts.
func split(s string, sep byte) []string {
	var parts []string
	for part, more := "", true; more; {
		part, s, more = cutValue(s, sep)
		parts = append(parts, part)
	}
	return parts
}

// cutValue returns the first part that split would, and what follows its separator.
func cutValue(s string, sep byte) (first, rest string, found bool) {
	if strings.IndexByte(s, sep) < 0 {
		return strings.TrimSpace(s), "", false
	}
	quoted, bracketed := false, false
	for i := 0; i < len(s); i++ {
		switch c := s[i]; {
		case quoted && c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '<':
			bracketed = true
		case c == '>':
			bracketed = false
		case c == sep && !bracketed:
			return strings.TrimSpace(s[:i]), s[i+1:], true
		}
	}
	return strings.TrimSpace(s), "", false
}

// isToken reports whether s is a token (RFC 3261 section 25.1).
func isToken(s string) bool {
	for i := 0; i < len(s); i++ {
		c := s[i]
		alphanumeric := c >= '0' && c <= '9' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z'
		if !alphanumeric && !strings.ContainsRune("-.!%*_+`'~", rune(c)) {
			return false
		}
	}
	return s != ""
}
