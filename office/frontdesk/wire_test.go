package frontdesk

import (
	"reflect"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/wiretest"
)

// Records of the office state travel between nodes.
func TestRecordFormat(t *testing.T) {
	wiretest.Check(t, "testdata/office.golden", map[string]reflect.Type{"emergency-call": reflect.TypeFor[time.Time]()})
}
