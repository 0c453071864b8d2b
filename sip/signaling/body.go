package signaling

import (
	"bytes"
	"slices"
	"strings"
)

// Limits for parsing a multipart body.
const (
	maxParts   = 8 // of each multipart
	maxNesting = 3 // of nested multiparts
)

// sessionDescription returns a message's SDP: the whole body, or one part of a multipart, as from gateways that add ISUP. It returns false
// for an unsupported body, unless that is marked optional, which counts as no body (RFC 3261 section 20.11).
func sessionDescription(m *message) ([]byte, bool) {
	if sdp := m.findSDP(maxNesting); sdp != nil {
		return sdp, true
	}
	return nil, strings.EqualFold(parameter(m.get("content-disposition"), "handling"), "optional")
}

// findSDP returns the SDP of a message or a body part, or nil.
func (m *message) findSDP(nesting int) []byte {
	if e := m.get("content-encoding"); e != "" && !strings.EqualFold(e, "identity") {
		return nil
	}
	if kind, _, _ := strings.Cut(m.get("content-disposition"), ";"); strings.EqualFold(strings.TrimSpace(kind), "early-session") {
		return nil // for media before the answer (RFC 3959)
	}
	kind, _, _ := strings.Cut(m.get("content-type"), ";")
	kind = strings.ToLower(strings.TrimSpace(kind))
	switch {
	case kind == sdpType, kind == "" && bytes.HasPrefix(m.body, []byte("v=0")):
		return m.body
	case strings.HasPrefix(kind, "multipart/") && nesting > 0:
		for _, part := range parts(m.body, parameter(m.get("content-type"), "boundary")) {
			if sdp := part.findSDP(nesting - 1); sdp != nil {
				return sdp
			}
		}
	}
	return nil
}

// requiresOtherPart reports whether a multipart has a part besides SDP and a location that it marks as required (RFC 5621 section 8).
// One without any mark is required too, but gateways that send such parts expect their calls to pass.
func (m *message) requiresOtherPart(nesting int) bool {
	kind, _, _ := strings.Cut(strings.ToLower(m.get("content-type")), ";")
	if nesting == 0 || strings.TrimSpace(kind) != "multipart/mixed" {
		return false
	}
	return slices.ContainsFunc(parts(m.body, parameter(m.get("content-type"), "boundary")), func(part *message) bool {
		required := strings.EqualFold(parameter(part.get("content-disposition"), "handling"), "required")
		return required && part.findSDP(nesting-1) == nil && part.findLocation(0) == nil || part.requiresOtherPart(nesting-1)
	})
}

// parts splits a multipart body (RFC 2046 section 5.1.1). The preamble and the epilogue are dropped, and the line end before a boundary
// belongs to the boundary. Some peers omit the closing boundary.
func parts(body []byte, boundary string) []*message {
	var list []*message
	add := func(part []byte) {
		head, content, _ := cutHead(nil, part)
		m := &message{body: content}
		m.scanFields(head)
		list = append(list, m)
	}
	start := -1 // of the part that is being read
	for at := 0; at < len(body) && len(list) < maxParts; {
		next := len(body)
		if i := bytes.IndexByte(body[at:], '\n'); i >= 0 {
			next = at + i + 1
		}
		mark, isMark := strings.CutPrefix(strings.TrimRight(string(body[at:next]), " \t\r\n"), "--"+boundary)
		if isMark && (mark == "" || mark == "--") {
			if start >= 0 {
				add(bytes.TrimSuffix(bytes.TrimSuffix(body[start:at], []byte("\n")), []byte("\r")))
			}
			start = next
			if mark == "--" {
				return list
			}
		}
		at = next
	}
	if start >= 0 && len(list) < maxParts {
		add(body[start:])
	}
	return list
}

// parameter returns a parameter of a header value, such as the boundary of a Content-Type, or "".
func parameter(value, name string) string {
	for _, p := range split(value, ';')[1:] {
		key, text, _ := strings.Cut(p, "=")
		if !strings.EqualFold(strings.TrimSpace(key), name) {
			continue
		}
		text = strings.TrimSpace(text)
		if strings.HasPrefix(text, `"`) {
			if inner, _, err := unquote(text); err == nil {
				return inner
			}
		}
		return text
	}
	return ""
}
