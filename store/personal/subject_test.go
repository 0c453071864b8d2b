package personal

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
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
		{number, `{"amount":"49301234.56"}`, `{"amount":"49301234.56"}`},
		{user, `{"name":"Eve","roomName":"bob to 200","site":"200"}`, `{"name":"Eve","roomName":"","site":"200"}`},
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

func TestFeatureCodesAreParsed(t *testing.T) {
	number, _ := german(t, "+4930123456")
	user := Salt("salt").User("c", "key", "584", "703", "3", "ann")
	own := Dialling{Current: []Codes{{store.FeatureLeaveMessage: "*991", store.FeaturePickup: "#4"}},
		Former: []Codes{{store.FeatureIntercom: "*44"}}}
	for _, c := range []struct {
		subject       Subject
		dialling      Dialling
		found, spared string
	}{
		{user, Dialling{}, "*99584 **584 *993 *72*99584 *67*80ann *21ann", "*991584 **1584 *703 *584 *0584 *28584 *54ann *991ann *44584"},
		{user, own, "*991584 #4584 *44584 **584", "*9911584 #41584 *441584"},
		{number, Dialling{}, "*724930123456 *72*67030123456 #31#030123456 *21*030123456# *82030123456", "*7214930123456 *9914930123456"},
		{number, own, "*9914930123456 #4030123456", "#414930123456"},
	} {
		c.subject.Dialling = c.dialling
		set := NewSet(Tombstone{Subject: c.subject})
		for texts, want := range map[string]bool{c.found: true, c.spared: false} {
			for text := range strings.FieldsSeq(texts) {
				if c.subject.Is(text) != want || (set.Scrub("c", time.Time{}, "bob to "+text) == "") != want {
					t.Errorf("%s is the %s under %v: %v", text, c.subject.Kind, c.dialling, !want)
				}
			}
		}
	}
}

func TestScrubRevision(t *testing.T) {
	number, _ := german(t, "+4930123456")
	const others = `"room/r":["name"],"sip_user/name/bob":["name"]`
	got := `{"callback_phone/4930123456":["*"],"sip_user/name/room":["*"],` + others + `}`
	got = Salt("salt").User("c", "", "room", "name").ScrubRevision(number.ScrubRevision(got))
	if got != "{"+others+"}" {
		t.Error(got)
	}
}
