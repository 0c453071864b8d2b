package serviceaddress

import (
	"reflect"
	"testing"

	"github.com/conclave-voice/conclave/testenv/wiretest"
)

func TestLeaseFormat(t *testing.T) {
	wiretest.Check(t, "testdata/lease.golden", map[string]reflect.Type{"lease": reflect.TypeFor[record]()})
}
