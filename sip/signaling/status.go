package signaling

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// Header is a header field to send. Line breaks in it are replaced by spaces.
type Header struct {
	Name  string `json:"Name"`
	Value string `json:"Value"`
}

// StatusError is a final response that is not a success. Handlers may return one
// to choose the status of a refusal.
type StatusError struct {
	Status   int
	Reason   string
	Contacts []string // of a 3xx: the Contact values, verbatim
	// Diverted is the reason in the Diversion header of a 3xx (RFC 5806), such as user-busy.
	Diverted string
	Warning  string // value of the Warning header field; see Warning
	Q850     uint8  // the cause in its Reason header field (RFC 6432), or 0
}

func (e *StatusError) Error() string {
	s := fmt.Sprintf("%d %s", e.Status, e.Reason)
	if e.Warning != "" {
		s += " (" + e.Warning + ")"
	}
	return s
}

// RefusesMedia reports whether an error is the callee's refusal of our SDP offer.
func RefusesMedia(err error) bool {
	refused, is := errors.AsType[*StatusError](err)
	return is && (refused.Status == 488 || refused.Status == 606)
}

// refusal is the rejection of a request before any further processing.
type refusal struct {
	status int
	reason string
	extra  []Header
}

// badRequest states the problem twice, because proxies replace the reason phrase.
func badRequest(reason string) *refusal {
	return &refusal{status: 400, reason: reason, extra: []Header{Warning(WarnOther, reason)}}
}

// retryAfter returns a Retry-After header in whole seconds, at least one.
func retryAfter(d time.Duration) Header {
	return Header{"Retry-After", strconv.Itoa(max(1, int((d+time.Second-1)/time.Second)))}
}

// reasonPhrases has the phrases of RFC 3261 section 21 and later RFCs that HTTP lacks or words differently.
var reasonPhrases = map[int]string{
	100: "Trying", 180: "Ringing", 183: "Session Progress", 302: "Moved Temporarily",
	408: "Request Timeout", 412: "Conditional Request Failed", 414: "Request-URI Too Long", 416: "Unsupported URI Scheme",
	420: "Bad Extension", 421: "Extension Required", 422: "Session Interval Too Small", 423: "Interval Too Brief",
	480: "Temporarily Unavailable", 481: "Call/Transaction Does Not Exist", 482: "Loop Detected",
	483: "Too Many Hops", 484: "Address Incomplete", 486: "Busy Here", 487: "Request Terminated",
	488: "Not Acceptable Here", 489: "Bad Event", 491: "Request Pending", 500: "Server Internal Error", 505: "Version Not Supported",
	513: "Message Too Large", 600: "Busy Everywhere", 603: "Decline", 604: "Does Not Exist Anywhere",
	606: "Not Acceptable", 607: "Unwanted",
}

// Phrase returns the usual reason phrase of a status.
func Phrase(status int) string {
	if r, ok := reasonPhrases[status]; ok {
		return r
	}
	if r := http.StatusText(status); r != "" {
		return r
	}
	return "Unknown"
}

// clean sanitizes a header field's value, so that it cannot start a new line.
func clean(s string) string { return cleaner.Replace(s) }

var cleaner = strings.NewReplacer("\r", " ", "\n", " ", "\x00", " ")
