package jambonz

import (
	"errors"

	"github.com/conclave-voice/conclave/callflow/captions"
	"github.com/conclave-voice/conclave/callflow/captions/recognizer"
	interp "github.com/conclave-voice/conclave/jambonz/program"
	"github.com/conclave-voice/conclave/store"
)

func (l controlledCall) Recognize(r interp.Recognition) (stop func(discard bool), err error) {
	var session *captions.Transcriber
	err = l.ifAudible(func() (err error) {
		if err := l.answer(); err != nil { // the caller's audio is not free
			return err
		}
		session, err = captions.OpenTranscriber(l.call, l.app.config.Sessions.Recognizer, captions.TranscriberConfig{
			Payer: l.call.Payer.Account, Language: r.Language, Hints: r.Hints, Begin: r.Begin,
			Refused: func(err error) { r.Refused(l.forCustomer(err)) },
		})
		return l.forCustomer(err)
	})
	return func(discard bool) {
		if discard {
			l.call.Do(session.Abort)
		} else {
			l.call.Do(session.Close)
		}
	}, err
}

// forCustomer reduces an error of recognition to what an application may know.
func (l controlledCall) forCustomer(err error) error {
	for _, known := range []error{nil, recognizer.ErrNone, store.ErrInsufficientFunds} {
		if errors.Is(err, known) {
			return known
		}
	}
	l.call.Log().Info("speech recognition refused", "error", err)
	return errors.New("speech recognition is not available for this call")
}
