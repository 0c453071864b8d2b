package recording

import (
	"reflect"
	"testing"

	"github.com/conclave-voice/conclave/conference/recording/videofiles"
	"github.com/conclave-voice/conclave/testenv/wiretest"
)

// These files are copied to other nodes with a segment.
func TestMetadataFormat(t *testing.T) {
	wiretest.Check(t, "testdata/metadata.golden", map[string]reflect.Type{
		"segment":  reflect.TypeFor[contents](),
		"finished": reflect.TypeFor[Finished](),
		"videos":   reflect.TypeFor[[]videofiles.Entry](),
	})
}
