package scenario

import (
	"fmt"
	"strings"
	"testing"
)

func withCallers(callers, more string) (Scenario, error) {
	const text = "shows: Networks.\nsites: {a: 1, b: 1}\nrooms: {red: {home: a, callers: %s}}\nlasts: 1m\n%s"
	return Parse("access.yaml", fmt.Appendf(nil, text, callers, more))
}

func TestAccessIsReadAndWritten(t *testing.T) {
	const text = `shows: Networks.
sites: {a: 1, b: 1}
service-addresses: true
rooms:
  red:
    home: a
    callers: 2 speakers at a via nat, 1 speaker at b via tls from public, 1 speaker at a from b
load: {rate: 1, rooms: 1, stay: 3s, via: [nat, trunk from public]}
lasts: 20s
faults:
  - at 5s: cut a public
`
	s, err := Parse("access.yaml", []byte(text))
	if err != nil || s.String() != text || !s.ServiceAddresses {
		t.Fatalf("%v:\n%s", err, s)
	}
	const want = "[ via nat from a  via tls from public  from b  via trunk from public  via nat from b]"
	if got := fmt.Sprint(s.Accesses()); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestBadAccessIsRefused(t *testing.T) {
	for _, test := range []struct{ callers, more, want string }{
		{"2 speakers at a via dsl", "", "write udp, nat, tcp, tls, trunk or proxy"},
		{"2 speakers at a via", "", "as in: via nat from public"},
		{"2 speakers at a via nat via tcp", "", "as in: via nat from public"},
		{"2 speakers at a from db", "", "write one of a, b, public"},
		{"2 speakers at public", "", "2 speakers at a from public"},
		{"2 speakers at a", "faults: [at 1s: cut a public]", "nobody calls from public"},
		{"2 speakers at a from public", "faults: [at 1s: kill public]", `there is no "public"`},
		{"2 speakers at a", "load: {rate: 1, rooms: 1, stay: 1s, via: [dsl]}", "write udp, nat"},
		{"2 speakers at a", "load: {rate: 1, rooms: 1, stay: 1s, via: [nat from c]}", "write one of a, b, public"},
		{"2 speakers at a", "load: {via: [nat]}", "needs rate, rooms and stay"},
	} {
		if _, err := withCallers(test.callers, test.more); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%+v: got %v", test, err)
		}
	}
}

func TestInventoryHasPlainEndpoints(t *testing.T) {
	there := []There{{"munich", []string{"m1"}}, {"berlin", []string{"b1"}}}
	fit := func(callers, more string) (Scenario, error) {
		s, err := withCallers(callers, more)
		if err != nil {
			t.Fatal(err)
		}
		return s.Fit(there)
	}
	for _, test := range [][2]string{
		{"2 speakers at a via tcp", ""},
		{"2 speakers at a from public", ""},
		{"2 speakers at a", "service-addresses: true"},
		{"2 speakers at a", "load: {rate: 1, rooms: 1, stay: 1s, via: [udp, proxy]}"},
	} {
		before, _ := withCallers(test[0], test[1])
		if after, err := fit(test[0], test[1]); err != nil || !before.NeedsLab() || after.NeedsLab() {
			t.Errorf("%v: got %v, %v", test, after.Accesses(), err)
		}
	}
	s, err := fit("2 speakers at a via udp from b", "load: {rate: 1, rooms: 1, stay: 1s, via: [udp from b]}")
	if got := fmt.Sprint(s.Accesses()); err != nil || got != "[ from berlin]" {
		t.Errorf("callers at another site: %s, %v", got, err)
	}
}
