package browser

import (
	"errors"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/conference/textlog"
)

// A private message is a signal, so no node keeps it. The author's node repeats it until the recipient's page answers with a receipt,
// and only then acknowledges the author's request. If that node fails, the author's page repeats the request at the next one. The
// message has the same id each time, by which the recipient's page drops duplicates.
//
// The request, the command and the fields all differ from those of the chat. A node or page that does not know them refuses or
// ignores the message, and cannot take it for a public one.

const (
	// maxDeliveries private messages of a page may wait for their receipts.
	maxDeliveries  = 8
	resendInterval = 2 * time.Second
	// deliveryTimeout outlasts a reload of the recipient's page.
	deliveryTimeout = reloadTimeout + 5*time.Second
)

var (
	errUndelivered = errors.New("the private message was not delivered")
	errNoReceipt   = errors.New("the recipient has not confirmed the private message")
)

// delivery is a private message that waits for its receipt.
type delivery struct {
	request request
	signal  textlog.Signal
	began   time.Time
	sendAt  time.Time
	sending bool
	posted  bool  // a focus may have accepted it
	err     error // of the last attempt
}

func (p *page) postPrivate(r request) error {
	if err := checkText(r.Text); err != nil {
		return err
	}
	switch {
	case r.ID == "" || r.File != "":
		return errInvalid
	case !p.service.offersSignals():
		return conference.ErrOldNode
	case len(p.deliveries) == maxDeliveries || !p.service.chatRate.Allow(p.call.Row.ID, p.call.Now()):
		return errRateLimited
	}
	now := p.call.Now()
	message := textlog.Message{ID: p.messageID(r.Key), Text: r.Text, At: now.UTC()}
	signal := textlog.Signal{Kind: textlog.Private, To: r.ID, Message: message}
	p.deliveries = append(p.deliveries, &delivery{request: r, signal: signal, began: now})
	p.deliver(now)
	return nil
}

// deliver advances each of the page's deliveries.
func (p *page) deliver(now time.Time) {
	p.deliveries = slices.DeleteFunc(p.deliveries, func(d *delivery) bool {
		if len(p.findSignals(d.confirmedBy)) > 0 {
			p.finish(d.request, nil)
			return true
		}
		if err := d.failure(now); err != nil {
			p.finish(d.request, err)
			return true
		}
		if !d.sending && !now.Before(d.sendAt) {
			d.sending, d.sendAt = true, now.Add(resendInterval)
			if err := p.sendSignal(d.signal, d.attempted); err != nil {
				d.attempted(err)
			}
		}
		return false
	})
}

func (d *delivery) confirmedBy(s textlog.Signal) bool {
	return s.Kind == textlog.Receipt && s.ID == d.signal.ID && s.From == d.signal.To
}

func (d *delivery) attempted(err error) {
	d.sending, d.err = false, err
	d.posted = d.posted || err == nil || errors.Is(err, errUnavailable)
}

// failure returns nil while the delivery may still succeed.
func (d *delivery) failure(now time.Time) error {
	timeout := deliveryTimeout
	switch {
	case errors.Is(d.err, conference.ErrWaiting), errors.Is(d.err, roster.ErrUnsuitable):
		timeout = 0
	case errors.Is(d.err, roster.ErrNotIn): // the recipient may be on its way to a new focus
		timeout = commandTimeout
	}
	switch {
	case d.sending || now.Sub(d.began) < timeout:
		return nil
	case d.posted:
		return errNoReceipt
	}
	return errUndelivered
}

// confirmPrivate sends the receipts for messages that the page has got. It ignores failures, because the authors' nodes try again.
func (p *page) confirmPrivate(ids []string) {
	if len(ids) > textlog.MaxSignals || !p.service.commandRate.Allow(p.call.Row.ID, p.call.Now()) {
		return
	}
	self, k := member.Of(p.call).Participant(), conference.Command{Verb: conference.Signal}
	received := func(s textlog.Signal) bool {
		return s.Kind == textlog.Private && s.To == self && slices.Contains(ids, s.ID)
	}
	for _, s := range p.findSignals(received) {
		k.Signals = append(k.Signals, textlog.Signal{Kind: textlog.Receipt, To: s.From, Message: textlog.Message{ID: s.ID}})
	}
	if len(k.Signals) > 0 {
		_ = p.enqueue(k, func(error) {})
	}
}

func (p *page) findSignals(matches func(textlog.Signal) bool) []textlog.Signal {
	if p.meeting == nil {
		return nil
	}
	return p.meeting.signals.After(p.call.Now(), 0, matches).Signals
}
