package program

import (
	"reflect"
	"testing"

	"github.com/conclave-voice/conclave/testenv/wiretest"
)

// These travel between nodes in control.Command.Data.
func TestCommandDataFormat(t *testing.T) {
	wiretest.Check(t, "testdata/commands.golden", map[string]reflect.Type{
		"adopt": reflect.TypeFor[State](),
		"split": reflect.TypeFor[continuation](),
	})
}
