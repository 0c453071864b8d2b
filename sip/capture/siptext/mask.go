package siptext

import (
	"bytes"
	"regexp"
)

var (
	credentialHeaders = []string{"Authorization", "Proxy-Authorization"}
	// secretHeader matches the names of inter-node tokens and browsers' credentials, and those that carriers and applications tend to use.
	secretHeader = regexp.MustCompile(`(?i)^(?:Conclave-(?:Handover|Link|Call-Link|Code|Seat|Browser)|` +
		`[\w-]*(?:token|secret|password|passcode|api-?key|access-?code|-pin|-auth|-key|-authorization|cookie))$`)
	// digestProof matches the hashes against which passwords can be guessed offline.
	digestProof = regexp.MustCompile(`(?i)\b(?:response|rspauth)\s*=\s*"?([^",]*)`)
	// secretParameters begin with the push tokens of RFC 8599 and of older apps.
	secretParameters = []string{"pn-prid", "pn-tok", "pin", "postd", "code", "accesscode", "access-code", "passcode", "password",
		"token", "access_token"}
	// urlPassword matches that of a web address, as in Call-Info.
	urlPassword = regexp.MustCompile(`://[^\s/:@]*:([^\s/@>]+)@`)
	// mediaKey matches SRTP keys and ICE passwords in a line of SDP.
	mediaKey = regexp.MustCompile(`(?i)^\s*(?:a=crypto:.*?inline:|a=ice-pwd:|a=key-mgmt:|k=\w+:)(.*)`)
	// opaqueBody matches the types that are masked whole: a browser's may carry chat, and a telephone event is binary.
	opaqueBody = regexp.MustCompile(`(?i)^(?:application/conclave-|audio/telephone-event)`)
)

// Masked returns a copy of a message without credentials, media keys, DTMF digits and chat. Each of their bytes becomes an x, so that
// Content-Length stays right.
func Masked(message []byte) []byte {
	text := bytes.Clone(message)
	start, headers, body := Split(text)
	switch method := before(start, " "); {
	case IsOneOf(method, "MESSAGE") || opaqueBody.Match(Header(headers, "Content-Type", "c")):
		copy(body, bytes.Repeat([]byte("x"), len(body)))
	case IsOneOf(method, "INFO"):
		maskDigits(body)
	}
	// These search the body too, which may quote a message (RFC 3420) or have several parts.
	for name, value := range Headers(text) {
		maskHeader(name, value)
	}
	for user := range URIs(text) {
		_, secret := SplitUser(user)
		mask(secret)
	}
	for _, found := range urlPassword.FindAllSubmatch(text, -1) {
		mask(found[1])
	}
	maskParameters(text)
	for line := range bytes.Lines(text) {
		if found := mediaKey.FindSubmatch(line); found != nil {
			mask(found[1])
		}
	}
	return text
}

func maskHeader(name, value []byte) {
	scheme, isCredential := before(value, " \t\r\n"), IsOneOf(name, credentialHeaders...)
	switch {
	case isCredential && IsOneOf(scheme, "Digest"), IsOneOf(name, "Authentication-Info", "Proxy-Authentication-Info"):
		for _, found := range digestProof.FindAllSubmatch(value, -1) {
			mask(found[1])
		}
	case IsOneOf(scheme, "Bearer"):
		mask(bytes.TrimSpace(value[len(scheme):]))
	case isCredential, secretHeader.Match(name):
		mask(value)
	}
}

func maskParameters(text []byte) {
	const separators = ";?&"
	for i := bytes.IndexAny(text, separators); i >= 0; i = bytes.IndexAny(text, separators) {
		text = text[i+1:]
		name := before(text, separators+"=")
		rest, hasValue := bytes.CutPrefix(text[len(name):], []byte("="))
		if hasValue && IsOneOf(bytes.TrimSpace(name), secretParameters...) {
			mask(before(bytes.TrimLeft(rest, "\" \t"), ";<>@\" \t\r\n"))
		}
	}
}

func maskDigits(body []byte) {
	for i, b := range body {
		if b >= '0' && b <= '9' || b == '*' || b == '#' {
			body[i] = 'x'
		}
	}
}

// mask keeps white space, so that a folded header stays one header.
func mask(secret []byte) {
	for i, b := range secret {
		if b > ' ' {
			secret[i] = 'x'
		}
	}
}
