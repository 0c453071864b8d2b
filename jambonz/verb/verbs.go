package verb

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"
)

// known are the verbs. callback and voicemail are Conclave's own.
var known = map[string]func() Action{
	"answer": blank[Answer], "say": blank[Say], "play": blank[Play], "gather": blank[Gather], "pause": blank[Pause], "dtmf": blank[DTMF],
	"dial": blank[Dial], "conference": blank[Conference], "room": blank[Conference], "enqueue": blank[Enqueue],
	"dequeue": blank[Dequeue], "leave": blank[Leave],
	"listen": blank[Listen], "stream": blank[Listen], "redirect": blank[Redirect], "hangup": blank[Hangup],
	"sip:decline": blank[Decline], "sip:refer": blank[Refer],
	"config": blank[Config], "tag": blank[Tag], "callback": blank[Callback], "voicemail": blank[VoiceMail],
	"alert": blank[Alert], "sip:request": blank[Request], "dub": blank[Dub], "transcribe": blank[Transcribe],
}

// Names returns those of all verbs, sorted.
func Names() []string { return slices.Sorted(maps.Keys(known)) }

func blank[T any, P interface {
	*T
	Action
}]() Action {
	return P(new(T))
}

// plain is a verb without properties.
type plain struct{}

func (plain) check() error { return nil }

type (
	// Answer answers the call.
	Answer struct{ plain }
	// Leave takes a waiting caller out of its queue or conference.
	Leave struct{ plain }
	// Callback takes a caller out of its queue, and keeps its place: it is called when it is its turn.
	Callback struct{ plain }
)

// Hangup ends the call.
type Hangup struct {
	plain
	Custom
}

// Say speaks one of its texts.
type Say struct {
	Text       Texts `json:"text"`
	Loop       Loop  `json:"loop"`
	Voice      Voice `json:"synthesizer"`
	EarlyMedia bool  `json:"earlyMedia"`
}

// MaxText bounds what is said at once, in bytes.
const MaxText = 4000

func (s *Say) check() error {
	if slices.ContainsFunc(s.Text, func(t string) bool { return len(t) > MaxText }) {
		return fmt.Errorf("the text has more than %d bytes; say it in parts", MaxText)
	}
	if slices.ContainsFunc(s.Text, func(t string) bool { return countDigits(t) > maxSpokenDigits }) {
		return fmt.Errorf("the text has more than %d digits; say it in parts", maxSpokenDigits)
	}
	return needs("a text", len(s.Text) > 0)
}

// maxSpokenDigits keeps a text within the longest sound: each digit is a word or two.
const maxSpokenDigits = 800

func countDigits(text string) (n int) {
	for _, r := range text {
		if unicode.IsDigit(r) {
			n++
		}
	}
	return n
}

// Play plays files, one after the other.
type Play struct {
	URL        Texts   `json:"url"`
	Loop       Loop    `json:"loop"`
	EarlyMedia bool    `json:"earlyMedia"`
	From       Offset  `json:"seekOffset"`
	Longest    Seconds `json:"timeoutSecs"`
	ActionHook Hook    `json:"actionHook"`
}

func (p *Play) check() error { return needs("1 to 20 URLs in url", len(p.URL) > 0 && len(p.URL) <= 20) }

// Gather collects DTMF digits. See SpeechGather for speech.
type Gather struct {
	ActionHook  Hook     `json:"actionHook"`
	Input       []string `json:"input"`
	FinishOnKey string   `json:"finishOnKey"`
	NumDigits   int      `json:"numDigits"`
	MinDigits   int      `json:"minDigits"`
	MaxDigits   int      `json:"maxDigits"`
	Between     Seconds  `json:"interDigitTimeout"`
	Timeout     *Seconds `json:"timeout"` // its default depends on the dialect
	Listens     *bool    `json:"listenDuringPrompt"`
	BargeIn     *bool    `json:"dtmfBargein"`
	Say         *Say     `json:"say"`
	Play        *Play    `json:"play"`
}

const maxDigits = 64

func (g *Gather) check() error {
	if !g.TakesDigits() && !g.takesSpeech() {
		return errors.New(`input must have "digits" or "speech"`)
	}
	if min(g.NumDigits, g.MinDigits, g.MaxDigits) < 0 || max(g.NumDigits, g.MinDigits, g.MaxDigits) > maxDigits {
		return fmt.Errorf("it takes 1 to %d digits", maxDigits)
	}
	g.MinDigits, g.MaxDigits = cmp.Or(g.NumDigits, g.MinDigits, 1), cmp.Or(g.NumDigits, g.MaxDigits, maxDigits)
	g.Between = cmp.Or(g.Between, 5)
	return errors.Join(within("say", g.Say), within("play", g.Play))
}

// within checks a verb that is a property of another, if it is there.
func within[T any, P interface {
	*T
	Action
}](name string, inner P) error {
	if inner == nil {
		return nil
	}
	if err := inner.check(); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// Pause is silence.
type Pause struct {
	plain
	Length Seconds `json:"length"`
}

// DTMF sends DTMF digits.
type DTMF struct {
	Keys string `json:"dtmf"`
}

func (d *DTMF) check() error { return Keys(d.Keys) }

// Dial calls its targets at once, and connects the caller with the first who answers.
type Dial struct {
	Targets        []Target `json:"target"`
	ActionHook     Hook     `json:"actionHook"`
	ConfirmHook    Hook     `json:"confirmHook"`
	AnswerOnBridge bool     `json:"answerOnBridge"`
	CallerID       string   `json:"callerId"`
	Music          string   `json:"dialMusic"`
	Timeout        Seconds  `json:"timeout"`
	TimeLimit      Seconds  `json:"timeLimit"`
	Capture        Capture  `json:"dtmfCapture"`
	DTMFHook       Hook     `json:"dtmfHook"`
	CallerName     string   `json:"callerName"`
	ReferHook      Hook     `json:"referHook"`
	OnHoldHook     Hook     `json:"onHoldHook"`
	Dubs           []Dub    `json:"dub"` // for the callee
	Custom
	Streams
}

// Streams send audio to an application while another verb runs.
type Streams struct {
	Listen *Listen `json:"listen"`
	Stream *Listen `json:"stream"`
}

// Wanted returns the requested stream, or nil.
func (s Streams) Wanted() *Listen { return cmp.Or(s.Stream, s.Listen) }

const maxTargets = 10

func (d *Dial) check() error {
	for _, t := range d.Targets {
		if err := t.Check(); err != nil {
			return err
		}
	}
	return errors.Join(needs(fmt.Sprintf("1 to %d in target", maxTargets), len(d.Targets) > 0 && len(d.Targets) <= maxTargets),
		checkDubs(d.Dubs), within("stream", d.Wanted()))
}

// Conference joins the caller to a named conference of the account.
type Conference struct {
	Name         string          `json:"name"`
	Beep         bool            `json:"beep"`
	Tag          string          `json:"memberTag"`
	SpeakOnlyTo  string          `json:"speakOnlyTo"`
	Starts       *bool           `json:"startConferenceOnEnter"`
	Ends         bool            `json:"endConferenceOnExit"`
	Most         int             `json:"maxParticipants"`
	Muted        bool            `json:"joinMuted"`
	ActionHook   Hook            `json:"actionHook"`
	WaitHook     Hook            `json:"waitHook"`
	EnterHook    Hook            `json:"enterHook"`
	StatusHook   Hook            `json:"statusHook"`
	StatusEvents []string        `json:"statusEvents"`
	Record       json.RawMessage `json:"record"`
	Streams
}

func (c *Conference) check() error {
	return errors.Join(named(c.Name), needs("a memberTag of 100 bytes at most", len(c.Tag) <= maxName), within("stream", c.Wanted()))
}

// Enqueue has the caller wait in a queue of the account.
type Enqueue struct {
	Name       string  `json:"name"`
	ActionHook Hook    `json:"actionHook"`
	WaitHook   Hook    `json:"waitHook"`
	Priority   *int    `json:"priority"` // the lowest is first
	Timeout    Seconds `json:"timeout"`
}

func (e *Enqueue) check() error {
	e.Priority = cmp.Or(e.Priority, new(999))
	return named(e.Name)
}

// Dequeue connects an agent with the first caller of a queue.
type Dequeue struct {
	Name       string  `json:"name"`
	ActionHook Hook    `json:"actionHook"`
	Timeout    Seconds `json:"timeout"`
	Beep       bool    `json:"beep"`
	Call       string  `json:"callSid"`
}

func (d *Dequeue) check() error {
	d.Timeout = cmp.Or(d.Timeout, 5)
	return named(d.Name)
}

// Listen sends audio to a WebSocket, and plays what comes from there.
type Listen struct {
	URL         string          `json:"url"`
	Format      string          `json:"format"` // jambonz or twilio
	Name        string          `json:"name"`   // of the participant, in a conference
	Auth        Auth            `json:"wsAuth"`
	Mix         string          `json:"mixType"` // mono, stereo, mixed or speakers
	Rate        int             `json:"sampleRate"`
	Metadata    json.RawMessage `json:"metadata,omitempty"`
	ActionHook  Hook            `json:"actionHook"`
	FinishOnKey string          `json:"finishOnKey"`
	Longest     Seconds         `json:"maxLength"`
	PassKeys    bool            `json:"passDtmf"`
	Beep        bool            `json:"playBeep"`
	OneWay      bool            `json:"disableBidirectionalAudio"`
	Back        struct {
		Enabled *bool `json:"enabled"`
		Rate    int   `json:"sampleRate"`
	} `json:"bidirectionalAudio"`
	Enable *bool `json:"enable"` // in config: false ends the one that runs
}

func (l *Listen) check() error {
	if l.Enable != nil && !*l.Enable {
		return nil
	}
	l.Format, l.Mix, l.Rate = cmp.Or(l.Format, "jambonz"), cmp.Or(l.Mix, "mono"), cmp.Or(l.Rate, 8000)
	l.Back.Rate, l.OneWay = cmp.Or(l.Back.Rate, l.Rate), l.OneWay || l.Back.Enabled != nil && !*l.Back.Enabled
	rates := []int{8000, 16000, 24000, 32000, 48000}
	switch {
	case l.Format != "jambonz" && l.Format != "twilio":
		return fmt.Errorf("unknown format %.20q; use jambonz or twilio", l.Format)
	case !slices.Contains([]string{"mono", "stereo", "mixed", "speakers"}, l.Mix):
		return fmt.Errorf("unknown mixType %.20q; use mono, stereo, mixed or speakers", l.Mix)
	case l.Format == "twilio" && (l.Rate != 8000 || l.Back.Rate != 8000):
		return errors.New("the format twilio supports only the sampleRate 8000")
	case !slices.Contains(rates, l.Rate) || !slices.Contains(rates, l.Back.Rate):
		return fmt.Errorf("the sampleRate must be one of %v", rates)
	}
	return errors.Join(needs("a url", l.URL != "" && len(l.URL) <= maxURL), named(cmp.Or(l.Name, "-")))
}

// Verb encodes l as a Verb, to send it to another node.
func (l Listen) Verb() (v Verb, err error) {
	text, err := json.Marshal(struct {
		Verb string `json:"verb"`
		Listen
	}{"listen", l})
	if err != nil {
		return v, fmt.Errorf("listen: %w", err)
	}
	return v, v.UnmarshalJSON(text)
}

// Redirect continues the call with the verbs of another hook.
type Redirect struct {
	ActionHook Hook `json:"actionHook"`
	StatusHook Hook `json:"statusHook"`
}

func (r *Redirect) check() error { return needs("an actionHook", r.ActionHook.URL != "") }

// Decline refuses or redirects a call that is not answered.
type Decline struct {
	Status int `json:"status"`
	Reason any `json:"reason"` // see Phrase
	Custom
	// Target is the URI in the Contact of a redirect, and otherwise empty.
	Target string `json:"-"`
}

func (d *Decline) check() error {
	if d.Status < 300 || d.Status > 302 {
		return needs("a status of 300 to 302, or of 400 to 699 but not 401 or 407",
			d.Status >= 400 && d.Status < 700 && d.Status != 401 && d.Status != 407)
	}
	d.Target, d.Headers.Contact = d.Headers.Contact, ""
	if _, bracketed, found := strings.Cut(d.Target, "<"); found {
		d.Target, _, _ = strings.Cut(bracketed, ">")
	}
	return needs(`a target for the redirect, such as "headers": {"Contact": "<sip:bob@example.com>"}`, d.Target != "")
}

// Phrase returns the reason phrase of the response, or "" for the usual one.
func (d *Decline) Phrase() string {
	text, _ := d.Reason.(string)
	return fmt.Sprintf("%.100s", OneLine(text))
}

// Refer asks the caller's phone to call another party.
type Refer struct {
	To         string `json:"referTo"`
	ActionHook Hook   `json:"actionHook"`
	EventHook  Hook   `json:"eventHook"`
	Custom
}

func (r *Refer) check() error { return needs("a referTo", r.To != "" && len(r.To) <= maxURL) }

// Config changes settings for the rest of the call.
type Config struct {
	Voice  *Voice  `json:"synthesizer"`
	Notify *bool   `json:"notifyEvents"`
	Record *Record `json:"record"`
	Refer  *Hook   `json:"referHook"`
	Streams
}

func (c *Config) check() error {
	return errors.Join(within("record", c.Record), within("stream", c.Wanted()))
}

// Record begins or ends a recording.
type Record struct {
	Action string `json:"action"`
}

// On reports whether the action starts or resumes the recording.
func (r Record) On() bool {
	return r.Action == "startCallRecording" || r.Action == "resumeCallRecording"
}

// Check returns an error for an unknown action.
func (r Record) Check() error {
	return needs("the action startCallRecording, stopCallRecording, pauseCallRecording or resumeCallRecording",
		r.On() || r.Action == "stopCallRecording" || r.Action == "pauseCallRecording")
}

func (r *Record) check() error { return r.Check() }

// Tag sets data that is sent with each hook.
type Tag struct {
	Data json.RawMessage `json:"data"`
}

// MaxTag bounds a tag in bytes, because it is replicated with the call.
const MaxTag = 1000

func (t *Tag) check() error {
	return needs(fmt.Sprintf("an object of %d bytes at most in data", MaxTag), len(t.Data) > 0 && t.Data[0] == '{' && len(t.Data) <= MaxTag)
}

// VoiceMail records a message.
type VoiceMail struct {
	Mail        string  `json:"mail"`
	Mailbox     string  `json:"mailbox"` // the name or extension of a SIP user
	Longest     Seconds `json:"maxLength"`
	FinishOnKey string  `json:"finishOnKey"`
	ActionHook  Hook    `json:"actionHook"`
}

func (v *VoiceMail) check() error {
	v.Longest, v.FinishOnKey = cmp.Or(v.Longest, 120), cmp.Or(v.FinishOnKey, "#")
	return needs("a maxLength of 600 seconds at most", v.Longest <= 600)
}
