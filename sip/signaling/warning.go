package signaling

import (
	"fmt"
	"strings"
	"unicode"
)

// Codes of warnings (RFC 3261 section 20.43).
const (
	WarnFormat = 305 // there is no codec in common
	WarnOther  = 399
)

const (
	// warnAgent is the warn-agent: a pseudonym, which the grammar allows in place of an address.
	warnAgent = "conclave"
	// maxWarning bounds a warning's characters, because datagrams are small and the text may quote the peer.
	maxWarning = 200
)

// Warning returns a header that explains a refusal to the peer's operators. The text is sanitized. It must concern only the peer's own
// request.
func Warning(code int, text string) Header {
	plain := []rune(strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, strings.ToValidUTF8(text, "?")))
	return Header{"Warning", fmt.Sprintf("%d %s %s", code, warnAgent, quote(string(plain[:min(len(plain), maxWarning)])))}
}

// Explainer is a DialogHandler that can refuse an offer with more detail than a bare 488.
type Explainer interface {
	// Explain converts an error of Offer into a refusal for the peer.
	Explain(err error) *StatusError
}
