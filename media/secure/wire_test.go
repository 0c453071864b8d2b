package secure

import (
	"reflect"
	"testing"

	"github.com/conclave-voice/conclave/testenv/wiretest"
)

// The SRTP keys of a call go to the node that takes it over.
func TestKeyFormat(t *testing.T) {
	wiretest.Check(t, "testdata/keys.golden", map[string]reflect.Type{
		"keys": reflect.TypeFor[exportedKeys](),
	})
}
