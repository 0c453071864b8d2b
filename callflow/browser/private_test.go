package browser

import (
	"errors"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/conference/textlog"
)

func TestADeliveryFailsWithWhatIsKnown(t *testing.T) {
	for name, c := range map[string]struct {
		attempts []error
		after    time.Duration
		want     error
	}{
		"the recipient reloads":    {[]error{nil}, reloadTimeout, nil},
		"it never answers":         {[]error{nil}, deliveryTimeout, errNoReceipt},
		"it moves to a new focus":  {[]error{roster.ErrNotIn}, resendInterval, nil},
		"it had left":              {[]error{roster.ErrNotIn}, commandTimeout, errUndelivered},
		"it leaves meanwhile":      {[]error{nil, roster.ErrNotIn}, commandTimeout, errNoReceipt},
		"it is a phone":            {[]error{roster.ErrUnsuitable}, 0, errUndelivered},
		"the focus is silent":      {[]error{errUnavailable}, deliveryTimeout, errNoReceipt},
		"the focus is always busy": {[]error{textlog.ErrBusy}, deliveryTimeout, errUndelivered},
	} {
		d := delivery{began: time.Unix(1, 0)}
		for _, err := range c.attempts {
			d.attempted(err)
		}
		if got := d.failure(d.began.Add(c.after)); !errors.Is(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

func TestNoPrivateMessageIsSentBesideAnOlderNode(t *testing.T) {
	p := page{service: &Service{config: Config{SignalsSupported: func() bool { return false }}}}
	if err := p.postPrivate(request{ID: "ben", Text: "hello"}); !errors.Is(err, conference.ErrOldNode) {
		t.Error(err)
	}
}
