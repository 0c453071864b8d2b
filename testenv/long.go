package testenv

import (
	"flag"
	"testing"
)

// LongRun reports whether long tests and long variants run: when go test selects tests with -run, and has no -short.
// A plain go test ./... leaves them out, because some packages would exceed its default timeout.
func LongRun() bool { return !testing.Short() && flag.Lookup("test.run").Value.String() != "" }

// Long leaves a test to scripts/test --long, or to a go test that selects it with -run. A shorter test must cover the same behaviour.
func Long(t testing.TB) {
	t.Helper()
	if !LongRun() {
		t.Skip(LeftToLongRun)
	}
}

// LeftToLongRun is the reason with which [Long] skips a test.
const LeftToLongRun = "left to scripts/test --long"
