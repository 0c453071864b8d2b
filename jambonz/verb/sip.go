package verb

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/conclave-voice/conclave/callflow/dialplan/identity"
	"github.com/conclave-voice/conclave/store"
)

// Alert sends a 180 with Alert-Info to a caller who has not been answered.
type Alert struct {
	Message string `json:"message"`
}

func (a *Alert) check() error { return needs("a message", a.Message != "") }

// maxAlertInfo keeps the 180 small.
const maxAlertInfo = 250

// Info returns the value of the header, with a bare URI in angle brackets (RFC 3261 section 20.4). It is empty if the message
// cannot be a header.
func (a *Alert) Info() string {
	switch m := a.Message; {
	case len(m) > maxAlertInfo || strings.ContainsFunc(m, unicode.IsControl):
		return ""
	case bareURI.MatchString(m):
		return "<" + m + ">"
	}
	return a.Message
}

var bareURI = regexp.MustCompile(`^(?i:https?|urn|file):[^\s<>]+$`)

// Request sends a SIP request in the call's dialog.
type Request struct {
	Method     string         `json:"method"`
	Body       string         `json:"body"`
	Headers    map[string]any `json:"headers"`
	ActionHook Hook           `json:"actionHook"`
}

// maxRequest bounds the body and the headers together, which must fit a datagram beside those of the dialog.
const maxRequest = 800

// requestMethods neither change the session nor make the peer place a call.
var requestMethods = []string{"INFO", "NOTIFY", "MESSAGE", "OPTIONS"}

// contentHeaders describe the content of a request. They are allowed here, though not among the custom headers of other messages.
var contentHeaders = strings.Fields("content-type content-disposition content-language accept event subscription-state")

func mayRequest(name, value string) bool {
	return slices.Contains(contentHeaders, strings.ToLower(name)) || identity.MayAdd(store.Header{Name: name, Value: value})
}

func (r *Request) check() error {
	r.Method = strings.ToUpper(r.Method)
	if !slices.Contains(requestMethods, r.Method) {
		return fmt.Errorf("the method %.20q is not allowed; use %s", r.Method, strings.Join(requestMethods, ", "))
	}
	size := len(r.Body)
	for name, value := range r.Headers {
		text, _ := headerValue(value)
		size += len(name + ": " + text + "\r\n")
	}
	return needs(fmt.Sprintf("a body and headers of %d bytes at most", maxRequest), size <= maxRequest)
}

func headerValue(value any) (text string, valid bool) {
	if n, is := value.(float64); is {
		return strconv.FormatFloat(n, 'f', -1, 64), true
	}
	text, valid = value.(string)
	return text, valid && !strings.ContainsFunc(text, unicode.IsControl)
}

// AllowedHeaders yields the headers to send, ordered by name.
func (r *Request) AllowedHeaders(yield func(name, value string) bool) {
	for _, name := range slices.Sorted(maps.Keys(r.Headers)) {
		if value, valid := headerValue(r.Headers[name]); valid && mayRequest(name, value) && !yield(name, value) {
			return
		}
	}
}

func (r Request) unused() (paths []string) {
	for name, given := range r.Headers {
		if value, valid := headerValue(given); !valid || !mayRequest(name, value) {
			paths = append(paths, "headers."+name)
		}
	}
	return paths
}
