package scenario

import (
	"strings"
	"testing"
)

const failover = `shows: A failover.
sites: {a: 1, b: 1}
database: {primary: a, replica: b}
rooms:
  red:
    home: a
    callers: 1 speaker at a
    record: true
payments: every 2s
lasts: 1m
faults:
  - at 1s: backup
  - at 5s for 6s: lag
  - at 10s: promote, after 3s
  - at 20s: old primary returns
  - at 30s: rejoin
  - at 40s: restore, dump
`

func TestServerErrors(t *testing.T) {
	if s, err := Parse("x.yaml", []byte(failover)); err != nil || s.String() != failover {
		t.Fatalf("%v\n%s", err, s)
	}
	for _, c := range []struct{ old, new, says string }{
		{"replica: b", "replica: a", "line 3: primary and replica are at one site"},
		{"replica: b", "replica: c", `line 3: a database server at "c"`},
		{", replica: b", "", "line 13: at 5s for 6s: lag: the database has no replica"},
		{"every 2s", "2s", "line 9: \"2s\": write how often"},
		{"1s: backup", "1s: forget a b", "line 17: at 40s: restore, dump: there is no backup"},
		{"1s: backup", "1s: cut a db", "the database is at site a"},
		{"at 20s", "at 12s", "begin this one at 14s or later"},
		{"promote, after 3s", "backup", "line 15: at 20s: old primary returns: there is no old primary"},
		{"rejoin", "promote", "let the old primary rejoin first"},
		{"restore, dump", "restore, dump, snapshot", "either snapshot or dump"},
	} {
		_, err := Parse("x.yaml", []byte(strings.Replace(failover, c.old, c.new, 1)))
		if err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v\nwant %s", c.new, err, c.says)
		}
	}
}
