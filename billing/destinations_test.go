package billing

import (
	"errors"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

func TestDefaultDestinationsAreDomestic(t *testing.T) {
	w := callWorld(t, 10*money.Unit)
	defer w.stop()
	us, err := telephone.In("US")
	w.must(err)
	WithCountry(us)(w.service)
	for _, c := range []struct{ listed, number, refusal string }{
		{"", "12125550123", ""},
		{"", "17875550123", ""},
		{"", "18765550123", "only domestic numbers (US)"},
		{"", "19005550123", "no premium-rate numbers"},
		{"1", "18765550123", ""},
		{"1", "19005550123", ""},
		{"49", "12125550123", "may call +49;"},
	} {
		w.limit(store.AccountEdit{Settings: func(a *store.Account) { a.Calls.To = strings.Fields(c.listed) }})
		err := w.service.MayCall(t.Context(), w.state(w.account.ID), c.number)
		if errors.Is(err, ErrNotCallable) != (c.refusal != "") || err != nil && (c.refusal == "" || !strings.Contains(err.Error(), c.refusal)) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
