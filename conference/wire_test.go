package conference

import (
	"reflect"
	"testing"

	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/testenv/wiretest"
)

// Roster updates and the stored history have this JSON in store.ConferenceEvent.Detail.
func TestEventFormat(t *testing.T) {
	wiretest.Check(t, "testdata/event.golden", map[string]reflect.Type{
		"event": reflect.TypeFor[roster.Event](),
	})
}
