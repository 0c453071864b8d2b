package scenario

import (
	"strings"
	"testing"
)

const (
	beforeOffice = "shows: An office.\nsites: {a: 2}\nrooms:\n  red:\n    home: a\n    callers: 2 speakers at a\noffice:\n  monday:\n"
	allPhones    = "    phones: caller at a-1, receptionist at a-2, colleague at a-1, owner at a-1\n"
	afterOffice  = "lasts: 1m\n"
)

func TestBadDayIsRefused(t *testing.T) {
	for text, want := range map[string]string{
		"    phones: caller at a-1\n":                        "the receptionist needs one of the nodes a-1, a-2",
		strings.Replace(allPhones, "a-2", "a", 1):            "the receptionist needs one of the nodes",
		strings.Replace(allPhones, "owner", "caller", 1):     "at most once",
		allPhones + "    steps: dance at 5s\n":               "dial answer hold",
		allPhones + "    steps: park at noon\n":              "a time with its unit",
		allPhones + "    steps: park at 9s, dial at 10s\n":   "must be in the order",
		allPhones + "    steps: dial at 1s, listen at 70s\n": "before the end at 1m",
	} {
		if _, err := Parse("office.yaml", []byte(beforeOffice+text+afterOffice)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}

func TestDayIsWrittenAndFitted(t *testing.T) {
	const text = beforeOffice + allPhones + "    steps: dial at 5s, retrieve at 30s\n" + afterOffice
	s, err := Parse("office.yaml", []byte(text))
	if err != nil || s.String() != text {
		t.Fatalf("%v:\n%s", err, s)
	}
	fitted, err := s.Fit([]There{{Name: "munich", Nodes: []string{"m1", "m2"}}})
	if err != nil || fitted.Office[0].Phones[Receptionist] != "m2" || s.String() != text {
		t.Errorf("%v:\n%s", err, fitted)
	}
}
