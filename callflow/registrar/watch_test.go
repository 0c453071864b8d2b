package registrar

import (
	"testing"
	"time"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

func TestRegistrationTellsANewPhoneFromARefresh(t *testing.T) {
	var table Table
	for _, step := range []struct {
		name, uri, callID string
		lasts             time.Duration
		phones            int
		isNew             bool
	}{
		{"first", "desk", "1", time.Hour, 1, true},
		{"refresh", "desk", "1", time.Hour, 1, false},
		{"second phone", "mobile", "2", time.Hour, 1, true},
		{"restart", "desk", "3", time.Hour, 1, true},
		{"removal", "desk", "3", 0, 0, false},
	} {
		before := table.Of(bob.Username, noon)
		request := &signaling.Register{CallID: step.callID, Contacts: []signaling.Registered{{URI: step.uri, Lasts: step.lasts}}}
		if err := table.Register(request, signaling.Flow{}, bob, store.Place{}, noon); err != nil {
			t.Fatal(err)
		}
		if r := registrationOf(bob, "acme", before, table.Of(bob.Username, noon)); len(r.Phones) != step.phones || r.New != step.isNew {
			t.Errorf("%s: %+v", step.name, r)
		}
	}
}
