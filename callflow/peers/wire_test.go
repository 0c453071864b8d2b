package peers

import (
	"reflect"
	"testing"

	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/testenv/wiretest"
)

// Compressed payloads keep their JSON. TestRPCWireFormat in server/clustering freezes the messages around them.
func TestCompressedWireFormat(t *testing.T) {
	wiretest.Check(t, "testdata/compressed.golden", map[string]reflect.Type{
		methodRunning: reflect.TypeFor[[]conference.Running](),
		methodOrigins: reflect.TypeFor[map[store.ParticipantID]member.Origin](),
		methodRoster:  reflect.TypeFor[[]store.ConferenceEvent](),
	})
}
