package rpc

import (
	"maps"
	"reflect"
	"slices"
	"testing"

	"github.com/conclave-voice/conclave/testenv/wiretest"
)

// An error has the same JSON for all methods.
func TestErrorFormat(t *testing.T) {
	wiretest.Check(t, "testdata/error.golden", map[string]reflect.Type{
		"error": reflect.TypeFor[failure](),
	})
}

func TestHTTPFormat(t *testing.T) {
	names := append(slices.Sorted(maps.Keys(standard)), codeRevoked, prefix, pingPath, timeoutHeader, tokenHeader,
		idHeader, generationHeader, reconnectedHeader, repeatPrefix)
	wiretest.CheckLines(t, "testdata/names.golden", names)
}
