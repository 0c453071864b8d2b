package captions

import (
	"context"
	"errors"
	"slices"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/captions/recognizer"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
)

// transcriptionStep is the name in the call's trace.
const transcriptionStep = string(store.ServiceTranscription)

var errNoStay = errors.New("no account pays for the call")

// TranscriberConfig describes a Transcriber.
type TranscriberConfig struct {
	Payer    store.AccountID
	Language string
	Hints    []string
	// Begin is as in recognizer.Service.Listen.
	Begin func() recognizer.Sink
	// Refused is called on the call's turn when the session has ended because it could not be charged any longer.
	Refused func(error)
}

// Transcriber is one use of the recognizer for a call. Use it on the call's turn only. It ends with the call.
type Transcriber struct {
	meter    *meter
	config   TranscriberConfig
	listener *recognizer.Listener
	untap    func()
	paused   bool
}

// OpenTranscriber starts to recognize a caller whom this node mixes. It returns the errors of recognizer.Service.Listen and of
// billing.Service.AuthorizeExtra.
func OpenTranscriber(c *call.Call, r *recognizer.Service, config TranscriberConfig) (*Transcriber, error) {
	request := recognizer.Request{Customer: c.Payer.Customer, Call: c.Row.ID, Language: config.Language, Hints: config.Hints}
	listener, err := r.Listen(request, config.Begin)
	if err != nil {
		return nil, err
	}
	m, found := call.Find[*meter](c)
	if !found {
		m = &meter{call: c, recognizer: r}
		c.Attach(m)
	}
	// The audio does not wait for the database, because the caller may be speaking already.
	s := &Transcriber{meter: m, config: config, listener: listener, untap: c.Leg.Port().AddSpeechTap(listener)}
	m.sessions = append(m.sessions, s)
	if err := m.charge(); err != nil {
		s.Abort()
		return nil, err
	}
	return s, nil
}

// Pause stops or resumes the charge. It is for a caller whose speech the mixer withholds anyway.
func (s *Transcriber) Pause(on bool) { s.paused = on }

// Close ends the session. What the caller has said is still recognized. Close and Abort are idempotent.
func (s *Transcriber) Close() {
	s.meter.use()
	s.untap()
	s.listener.Close()
	s.meter.sessions = slices.DeleteFunc(s.meter.sessions, func(other *Transcriber) bool { return other == s })
}

// Abort ends the session, and discards what has not been recognized yet.
func (s *Transcriber) Abort() {
	s.listener.Abort()
	s.Close()
}

// meter is the call.Part of a call that has, or has had, a session.
type meter struct {
	call.NopPart
	call       *call.Call
	recognizer *recognizer.Service
	sessions   []*Transcriber
}

func (m *meter) Handle(e call.Event) bool {
	switch e := e.(type) {
	case call.Tick:
		if err := m.charge(); err != nil {
			m.refuse(err)
		}
	case call.ExtraExhausted:
		if e.Service == store.ServiceTranscription {
			m.refuse(e.Reason)
		}
	case call.Closing:
		for _, s := range slices.Clone(m.sessions) {
			s.Close()
		}
	}
	return false
}

// payer returns the account to charge now, or "" for none.
func (m *meter) payer() store.AccountID {
	i := slices.IndexFunc(m.sessions, func(s *Transcriber) bool { return !s.paused })
	if i < 0 || !m.recognizer.Working() || fault.Planted(fault.TranscriptionUnbilled) {
		return ""
	}
	return m.sessions[i].config.Payer
}

// charge begins or continues the period.
func (m *meter) charge() error {
	payer, charge := m.payer(), &m.call.Charge
	if payer == "" {
		return nil
	}
	if period := charge.Extra(store.ServiceTranscription); period == nil || period.Stay.Participant.AccountID != payer {
		charge.EndExtra(store.ServiceTranscription, store.CauseLeft)
		if err := m.begin(payer); err != nil {
			return err
		}
	}
	m.use()
	return nil
}

func (m *meter) use() {
	if period := m.call.Charge.Extra(store.ServiceTranscription); period != nil && period.Stay.Participant.AccountID == m.payer() {
		period.Use(m.call.Now(), member.Of(m.call).Conference())
	}
}

func (m *meter) begin(payer store.AccountID) error {
	c, in := m.call, member.Of(m.call)
	if c.Charge.Stay == nil {
		return errNoStay
	}
	p, accessNumber := c.Charge.Participant(store.NewParticipantID()), c.Target.Number
	p.AccountID, p.JoinedAt = payer, c.Now()
	if in.Joined() {
		p.Focus, p.Epoch = in.Assignment().Focus, in.Assignment().Epoch
	}
	if payer != c.Payer.Account { // the owner of an ad-hoc conference has nothing to do with that number
		accessNumber = ""
	}
	ctx, cancel := c.Node.StoreContext(context.Background())
	defer cancel()
	stay, err := c.Node.Billing.AuthorizeExtra(ctx, store.ServiceTranscription, p, accessNumber, c.Payer.ServiceName)
	if err != nil {
		return err
	}
	c.Charge.BeginExtra(stay)
	c.Step(transcriptionStep, "started", "")
	return nil
}

func (m *meter) refuse(err error) {
	for _, s := range slices.Clone(m.sessions) {
		s.Abort()
		s.config.Refused(err)
	}
}
