package mailbox

import (
	"reflect"
	"testing"

	"github.com/conclave-voice/conclave/office/mailbox/clips"
	"github.com/conclave-voice/conclave/testenv/wiretest"
)

// Records of the office state travel between nodes.
func TestRecordFormat(t *testing.T) {
	wiretest.Check(t, "testdata/office.golden", map[string]reflect.Type{
		"mailbox.message":  reflect.TypeFor[Message](),
		"mailbox.draft":    reflect.TypeFor[draft](),
		"mailbox.greeting": reflect.TypeFor[clips.Ref](),
	})
}
