package scenario

import (
	"reflect"
	"strings"
	"testing"
	"time"
)

func TestBadLoadIsRefused(t *testing.T) {
	const rest = "shows: Load.\nsites: {a: 1}\nrooms: {red: {home: a, callers: 2 speakers at a}}\nlasts: 1h\n"
	for text, want := range map[string]string{
		"load: {}":                                  "needs rate, rooms and stay",
		"load: {rate: 20, stay: 3s}":                "needs rate, rooms and stay",
		"load: {rate: 0, rooms: 1, stay: 3s}":       "a number above 0",
		"load: {rate: 1, rooms: -1, stay: 3s}":      "write 1 to 2000",
		"load: {rate: 1, rooms: 1, stay: 1m}":       "stay at most 30s",
		"load: {rate: 500, rooms: 1, stay: 3s}":     "too high",
		"load: {rate: 1, rooms: 1, stay: 3s, x: 1}": `"x"`,
		"expect: {stored: 10s}":                     "applies to the calls of a load",
	} {
		if _, err := Parse("load.yaml", []byte(rest+text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}

func TestLoadIsReadAndWritten(t *testing.T) {
	const text = `shows: Load.
sites: {a: 1}
rooms:
  red:
    home: a
    callers: 2 speakers at a
load: {rate: 0.5, rooms: 10, stay: 3s}
lasts: 20s
expect:
  stored: 15s
`
	s, err := Parse("load.yaml", []byte(text))
	if err != nil || s.String() != text || !reflect.DeepEqual(s.Load, Traffic{Rate: 0.5, Rooms: 10, Stay: 3 * time.Second}) ||
		s.Expect.Stored != 15*time.Second {
		t.Errorf("%v:\n%s", err, s)
	}
}
