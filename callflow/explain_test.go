package callflow

import (
	"errors"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/store"
)

func TestAnExplanationAgreesWithTheCall(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	explain := func(to string) (dialplan.Target, error) {
		return o.nodes["b"].engine.Dialer.Explain(o.ctx, outbound.Query{Dialled: to, User: "bob"})
	}
	mistyped := o.newNumber()
	o.forward(mistyped, o.room.CustomerID, store.Forwarding{AccountID: o.room.AccountID, Contact: "sip:kat@test"})
	for _, to := range []string{"+493012", mistyped} {
		_, err := explain(to)
		if _, status := o.bob.dials(o.ctx, to); status != 404 || !errors.Is(err, dialplan.ErrUnknown) {
			t.Errorf("a call to %s gets %d, and its explanation %v; want both to find nobody", to, status, err)
		}
	}
	for to, want := range map[string]string{
		personNumber: "+" + bobsNumber, theirNumber: "+" + bobsNumber, "*67" + personNumber: "anonymous", "cat": "",
	} {
		if target, err := explain(to); err != nil || target.Presented != want || strings.Contains(target.String(), "no caller ID") {
			t.Errorf("%s presents %q, %v; want %q without a warning", target, target.Presented, err, want)
		}
	}
}
