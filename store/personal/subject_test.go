package personal

import (
	"errors"
	"testing"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/telephone"
)

func german(t *testing.T, typed string) (Subject, error) {
	country, err := telephone.In("DE")
	if err != nil {
		t.Fatal(err)
	}
	return Salt("salt").Number(country, typed)
}

func TestNumbersInAnyNotation(t *testing.T) {
	notations := []string{"+4930123456", "4930123456", "004930123456", "030123456", "030 / 12 34-56", "+49 (0)30 123456", "(030) 123456",
		"sip:+4930123456@192.0.2.1", "tel:+49-30-123456", "%2B4930123456"}
	for _, typed := range notations {
		s, err := german(t, typed)
		if err != nil {
			t.Fatal(err)
		}
		for _, text := range append(notations, "*72030123456", "alice to +4930123456", "4930123456 in 17", "4930123456: 486 Busy",
			"Refund for +4930123456 (3 calls)", "+4930123456 - 5 min", "Ticket 7 +4930123456 2 calls",
			"4930999999 4930123456", `"\u003c4930123456"`, "callback/4930123456/0199ab", "callback/4930123456/01991234-1234-7abc") {
			if !s.Mentions(text) {
				t.Errorf("%q is not found in %q", typed, text)
			}
		}
		for _, text := range []string{"", "+49301234567", "14930123456", "+49 30 123456 7", "+1 4930123456", "30123456", "+030123456",
			"ab4930123456", "4930123456cd", "0301234560", "1 - - - - 2a"} {
			if s.Mentions(text) {
				t.Errorf("%q is found in %q", typed, text)
			}
		}
	}
	for _, typed := range []string{" ", "101", "alice", "*72", "1234567890123456789012"} {
		if _, err := german(t, typed); !errors.Is(err, store.ErrInvalid) {
			t.Errorf("%q: %v", typed, err)
		}
	}
}

func TestScrub(t *testing.T) {
	number, _ := german(t, "+4930123456")
	user, customer := Salt("salt").User("c", "key", "speaker", "200", "api:Ann Lee"), Subject{Kind: Customer}
	for _, c := range []struct {
		subject    Subject
		text, want string
	}{
		{number, "Eve <sip:030123456@example.com>", ""},
		{number, `{"caller":"bob","n":9007199254740993,"peer":{"name":"Eve","number":"+4930123456"}}`,
			`{"caller":"bob","n":9007199254740993,"peer":{"name":"","number":""}}`},
		{number, `[{"name":"to","new":"030123456","old":"5"}]`, `[{"name":"to","new":"","old":"5"}]`},
		{number, `{"callback_phone/4930123456":["*"],"room/r":["*"]}`, `{"room/r":["*"]}`},
		{number, `{} 4930123456`, ""},
		{user, `{"caller":"speaker","role":"speaker"}`, `{"caller":"","role":"speaker"}`},
		{user, `{"c":200,"by":"api:Ann"}`, `{"c":200,"by":"api:Ann"}`},
		{user, `{"by":"api:Ann Lee"}`, `{"by":""}`},
		{user, "to sip:speaker@example.com", ""},
		{user, `{"caller":"+*99speaker"}`, `{"caller":""}`},
		{user, "bob to *99200", ""},
		{user, "200 to bob", ""},
		{user, `{"recording":{"id":"r","name":"bob to 200"}}`, `{"recording":{"id":"r","name":""}}`},
		{user, "Telco: 200 ", "Telco: 200 "},
		{user, "200 OK, SIP;cause=200", "200 OK, SIP;cause=200"},
		{user, "speakers and speaker.2", "speakers and speaker.2"},
		{customer, `{"amount":"1.00","from":"bob"}`, `{"amount":"1.00","from":""}`},
	} {
		if got := c.subject.Scrub(c.text); got != c.want {
			t.Errorf("%s becomes %s, want %s", c.text, got, c.want)
		}
	}
}
