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
	// maxWarning is how many characters of a text are sent: a datagram is small, and some of
	// it may be the peer's own.
	maxWarning = 200
)

// Warning says in words, to the people who look after the peer, why something is refused. The
// text is made safe, whatever is in it. It must be about nothing but the peer's own request.
func Warning(code int, text string) Header {
	plain := []rune(strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, strings.ToValidUTF8(text, "?")))
	return Header{"Warning", fmt.Sprintf("%d %s %s", code, warnAgent, quote(string(plain[:min(len(plain), maxWarning)])))}
}

// Explainer is a DialogHandler that can say more about why it refuses an offer than 488.
type Explainer interface {
	// Explain makes a refusal for the peer of an error that Offer has returned.
	Explain(err error) *StatusError
}
