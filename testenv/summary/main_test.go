package main

import (
	"strings"
	"testing"
)

func TestSummary(t *testing.T) {
	const events = `not JSON
{"Action":"run","Package":"~a","Test":"TestSlow"}
{"Action":"pass","Package":"~a","Test":"TestSlow","Elapsed":12.2}
{"Action":"run","Package":"~a","Test":"TestPhone"}
{"Action":"output","Package":"~a","Test":"TestPhone","Output":"    a_test.go:9: root is needed\n"}
{"Action":"skip","Package":"~a","Test":"TestPhone"}
{"Action":"run","Package":"~a","Test":"TestLong"}
{"Action":"output","Package":"~a","Test":"TestLong","Output":"    a_test.go:12: left to scripts/test --long\n"}
{"Action":"skip","Package":"~a","Test":"TestLong"}
{"Action":"output","Package":"~a/b","Test":"TestTable/row","Output":"    b_test.go:7: got 1, want 2\n"}
{"Action":"fail","Package":"~a/b","Test":"TestTable/row"}
{"Action":"fail","Package":"~a/b","Test":"TestTable"}
{"Action":"fail","Package":"~a/b"}
{"Action":"fail","Package":"~a"}
{"Action":"skip","Package":"~untested"}
`
	const want = `
== the slowest tests
   12 s  a TestSlow

== not run
left to scripts/test --long (1)
root is needed (1)
    a TestPhone

== failed tests
a/b TestTable/row
    got 1, want 2
a

1 passed, 2 failed, 2 skipped
`
	s, err := read(strings.NewReader(strings.ReplaceAll(events, "~", module)))
	if err != nil {
		t.Fatal(err)
	}
	var got strings.Builder
	s.write(&got)
	if got.String() != want {
		t.Errorf("got:%s\nwant:%s", &got, want)
	}
}
