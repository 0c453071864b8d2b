package siptext

import (
	"bytes"
	"iter"
	"regexp"
	"slices"
)

// Split returns the start line, the headers and the body. Like all results of this package's searches, they are parts of the argument.
func Split(message []byte) (start, headers, body []byte) {
	start, rest, _ := bytes.Cut(bytes.TrimLeft(message, "\r\n"), []byte("\n"))
	end := 0
	for line := range bytes.Lines(rest) {
		if len(bytes.TrimRight(line, "\r\n")) == 0 {
			return start, rest[:end], rest[end+len(line):]
		}
		end += len(line)
	}
	return start, rest, nil
}

// Headers yields names and values. A value includes its continuation lines (RFC 3261 section 7.3.1).
func Headers(text []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(name, value []byte) bool) {
		start, end := 0, 0
		for line := range bytes.Lines(text) {
			if end += len(line); end < len(text) && (text[end] == ' ' || text[end] == '\t') {
				continue
			}
			name, value, found := bytes.Cut(text[start:end], []byte(":"))
			if found && !yield(bytes.TrimSpace(name), bytes.TrimSpace(value)) {
				return
			}
			start = end
		}
	}
}

// Header returns the value of the first header with one of the names, or nil.
func Header(headers []byte, names ...string) []byte {
	for name, value := range Headers(headers) {
		if IsOneOf(name, names...) {
			return value
		}
	}
	return nil
}

// IsOneOf reports whether a text is one of the words, in any letter case.
func IsOneOf(text []byte, words ...string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return len(w) == len(text) && bytes.EqualFold(text, []byte(w)) })
}

// URIs yields the user part and the host of each sip, sips and tel URI. Either may be empty. An IPv6 host is not supported.
func URIs(text []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(user, host []byte) bool) {
		for rest := text; len(rest) > 0; {
			var scheme []byte
			scheme, rest, _ = bytes.Cut(rest, []byte(":"))
			tel := endsWith(scheme, "tel")
			if !tel && !endsWith(scheme, "sip") && !endsWith(scheme, "sips") {
				continue
			}
			uri := before(rest, "<>\" \t\r\n")
			rest = rest[len(uri):]
			user, host, hasUser := bytes.Cut(uri, []byte("@"))
			if !hasUser && !tel {
				user, host = nil, uri
			}
			if !yield(user, before(host, ":;?,")) {
				return
			}
		}
	}
}

var digestUser = regexp.MustCompile(`(?i)\busername\s*=\s*"?([^"@,\s]*)`)

// Login returns the user name in a request's credentials, without a domain, or nil.
func Login(headers []byte) []byte {
	if found := digestUser.FindSubmatch(Header(headers, credentialHeaders...)); found != nil {
		return found[1]
	}
	return nil
}

// postDial matches a number, and the pause after which a phone is to send DTMF digits.
var postDial = regexp.MustCompile(`(?i)^((?:[-+*#.()\d]|%2[B3A]){3,})(?:,|%2C|;|%3B|[pw])(?:[,pw]|%2C)*((?:[\d*#,pwx]|%2[3AC])+)(?:;|$)`)

// SplitUser separates a URI's user part from what may follow it: a password, or DTMF digits such as an access code.
func SplitUser(user []byte) (name, secret []byte) {
	if name, password, found := bytes.Cut(user, []byte(":")); found {
		return name, password
	}
	if bytes.ContainsAny(user, ",;%pwPW") {
		if found := postDial.FindSubmatch(user); found != nil {
			return found[1], found[2]
		}
	}
	return user, nil
}

func endsWith(text []byte, word string) bool {
	return IsOneOf(text[max(0, len(text)-len(word)):], word)
}

// before returns the text up to the first of some characters.
func before(text []byte, characters string) []byte {
	if i := bytes.IndexAny(text, characters); i >= 0 {
		return text[:i]
	}
	return text
}
