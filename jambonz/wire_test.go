package jambonz

import (
	"reflect"
	"testing"

	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/testenv/wiretest"
)

// These travel between nodes in control.Command.Data.
func TestCommandDataFormat(t *testing.T) {
	wiretest.Check(t, "testdata/commands.golden", map[string]reflect.Type{
		"reattend": reflect.TypeFor[SavedStream](),
		"progress": reflect.TypeFor[callinfo.Response](),
	})
}
