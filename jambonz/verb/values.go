package verb

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// Seconds is a time, written as a number or as its text.
type Seconds float64

const maxSeconds = 24 * 60 * 60

func (s *Seconds) UnmarshalJSON(text []byte) error {
	if string(text) == "null" {
		return nil
	}
	n, err := strconv.ParseFloat(strings.Trim(string(text), `" `), 64)
	if err != nil || !(n >= 0 && n <= maxSeconds) {
		return fmt.Errorf("%.20s is not a duration; write 0 to %d seconds", text, maxSeconds)
	}
	*s = Seconds(n)
	return nil
}

// Duration converts s to a time.Duration.
func (s Seconds) Duration() time.Duration { return time.Duration(float64(s) * float64(time.Second)) }

// Offset is a position in a sound file. jambonz documents seconds and counts samples, so both are read: no sound is longer than
// maxOffsetSeconds, and no application skips so few samples.
type Offset float64

const maxOffsetSeconds = 600

func (o *Offset) UnmarshalJSON(text []byte) error {
	if string(text) == "null" {
		return nil
	}
	n, err := strconv.ParseFloat(strings.Trim(string(text), `" `), 64)
	if err != nil || !(n >= 0 && n <= math.MaxInt32) {
		return fmt.Errorf("%.20s is not an offset; write up to %d seconds, or a larger number of samples", text, maxOffsetSeconds)
	}
	*o = Offset(n)
	return nil
}

// OffsetOf returns a position as samples of a file with a rate.
func OffsetOf(position time.Duration, rate int) Offset {
	if samples := math.Round(position.Seconds() * float64(rate)); samples > maxOffsetSeconds {
		return Offset(samples)
	}
	return 0
}

// In returns the position in a file with a rate.
func (o Offset) In(rate int) time.Duration {
	if o > maxOffsetSeconds {
		o /= Offset(rate)
	}
	return Seconds(o).Duration()
}

// Capture has the DTMF sequences that a dial reports. It is written as a list, or as an object with one list for each party.
type Capture struct {
	Caller Texts `json:"parentCall"`
	Callee Texts `json:"childCall"`
	// Listed is set for a list, which is in Caller. The dialect decides whether it is for the callee too.
	Listed bool `json:"-"`
}

func (c *Capture) UnmarshalJSON(text []byte) error {
	type byParty Capture
	if c.Listed = text[0] != '{'; c.Listed {
		return json.Unmarshal(text, &c.Caller)
	}
	return json.Unmarshal(text, (*byParty)(c))
}

// Loop is how often something is played. The zero value is once.
type Loop int

func (l *Loop) UnmarshalJSON(text []byte) error {
	n, err := strconv.Atoi(strings.Trim(string(text), `"`))
	switch {
	case string(text) == "null":
	case string(text) == `"forever"` || err == nil && n == 0:
		*l = math.MaxInt32
	case err != nil || n < 0:
		return fmt.Errorf(`loop %.20s: write a count, or "forever"`, text)
	default:
		*l = Loop(n)
	}
	return nil
}

// Times returns the number of plays.
func (l Loop) Times() int { return max(int(l), 1) }

// Texts are written as one string, or as an array of them.
type Texts []string

func (t *Texts) UnmarshalJSON(text []byte) error {
	var one string
	if json.Unmarshal(text, &one) == nil {
		*t = nil
		if one != "" {
			*t = Texts{one}
		}
		return nil
	}
	if json.Unmarshal(text, (*[]string)(t)) != nil {
		return fmt.Errorf("%.20s is neither a string nor an array of strings", text)
	}
	return nil
}

// Auth is a name and a password for HTTP.
type Auth struct {
	Username string `json:"username,omitempty"`
	Password string `json:"password,omitempty"`
}

// Hook is the target of a request or notification to an application: a URL, or a relative path. It is written as a string or as an object.
// The zero value means none.
type Hook struct {
	URL    string `json:"url"`
	Method string `json:"method,omitempty"` // GET; empty: POST
	Auth   Auth   `json:"basicAuth,omitzero"`
}

func (h *Hook) UnmarshalJSON(text []byte) error {
	var whole struct {
		URL, Method string
		BasicAuth   Auth
		Auth
	}
	if json.Unmarshal(text, &whole.URL) != nil && json.Unmarshal(text, &whole) != nil {
		return fmt.Errorf(`%.20s is not a hook; write a path such as "/next", or a URL`, text)
	}
	*h = Hook{URL: whole.URL, Auth: cmp.Or(whole.BasicAuth, whole.Auth)}
	if strings.EqualFold(whole.Method, "GET") {
		h.Method = "GET"
	}
	if len(h.URL) > maxURL {
		return fmt.Errorf("a hook has more than %d bytes", maxURL)
	}
	return nil
}

const maxURL, maxCredentials = 2000, 256

// Target is a callee.
type Target struct {
	Type        string `json:"type"` // phone, user or sip
	Number      string `json:"number,omitempty"`
	Name        string `json:"name,omitempty"`
	SIPURI      string `json:"sipUri,omitempty"`
	ConfirmHook Hook   `json:"confirmHook,omitzero"`
	Auth        Auth   `json:"auth,omitzero"`   // for the digest challenge of a sip target
	Trunk       string `json:"trunk,omitempty"` // the carrier for a phone target
}

// Check returns an error if the target is incomplete.
func (t Target) Check() error {
	needs := map[string]string{"phone": "number", "user": "name", "sip": "sipUri"}[t.Type]
	switch {
	case needs == "":
		return fmt.Errorf("unknown target type %.20q; use phone, user or sip", t.Type)
	case t.String() == "":
		return fmt.Errorf("a target of the type %s needs a %s", t.Type, needs)
	case len(t.Auth.Username+t.Auth.Password) > maxCredentials || strings.ContainsFunc(t.Auth.Username, unicode.IsControl):
		return fmt.Errorf("auth needs a username in one line, and %d bytes at most", maxCredentials)
	}
	return nil
}

func (t Target) String() string {
	return map[string]string{"phone": t.Number, "user": t.Name, "sip": t.SIPURI}[t.Type]
}

// Voice says how text is spoken.
type Voice struct {
	Language string `json:"language,omitempty"`
	Name     any    `json:"voice,omitempty"` // a string, but for some vendors
}

// Keys validates DTMF digits to send. w is a pause.
func Keys(keys string) error {
	if keys == "" || len(keys) > 64 || strings.Trim(strings.ToUpper(keys), "0123456789*#ABCDW") != "" {
		return fmt.Errorf("%.20q is not valid DTMF; write 1 to 64 of 0 to 9, *, #, A to D, and w for a pause", keys)
	}
	return nil
}

// maxName bounds the names of conferences, queues and members.
const maxName = 100

func named(name string) error {
	if strings.TrimSpace(name) == "" || len(name) > maxName || strings.ContainsFunc(name, func(r rune) bool { return r < ' ' }) {
		return fmt.Errorf("it needs a name of 1 to %d bytes, in one line", maxName)
	}
	return nil
}

func needs(property string, has bool) error {
	if !has {
		return errors.New("it needs " + property)
	}
	return nil
}

// OneLine replaces the control characters of a text by spaces.
func OneLine(text string) string {
	return strings.Join(strings.FieldsFunc(text, unicode.IsControl), " ")
}
