package apitest

import (
	"archive/zip"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/office/personaldata"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/testenv"
)

func (f *fixture) personalData() backend.PersonalData {
	rows := sqlstore.NewPersonalData(f.store, "n1")
	return backend.PersonalData{Store: rows, Eraser: personal.NewEraser(personal.Config{Dir: f.TempDir(), Store: rows, Clock: f.clock,
		Holders: []personal.Holder{personaldata.Holder(f.config.OfficeState)}, Available: func() bool { return true },
		Confirm: func(context.Context) error { return nil }, Logger: hclog.NewNullLogger()})}
}

func (f *fixture) erase(token, body string) (e v1.Erasure) {
	f.Helper()
	f.must(json.Unmarshal([]byte(f.answers(http.StatusCreated, token, http.MethodPost, "/erasures", body)), &e))
	f.must(f.config.PersonalData.Eraser.Work(f.Context()))
	f.must(json.Unmarshal([]byte(f.answers(http.StatusOK, token, http.MethodGet, "/erasures/"+e.ID, "")), &e))
	return e
}

// exportsPersonalData checks the words in the names and contents of an export's files.
func (f *fixture) exportsPersonalData(token, body, with, without string) {
	f.Helper()
	file := f.answers(http.StatusOK, token, http.MethodPost, "/personal-data/export", body)
	archive, err := zip.NewReader(strings.NewReader(file), int64(len(file)))
	f.must(err)
	var text string
	for _, file := range archive.File {
		content, err := fs.ReadFile(archive, file.Name)
		f.must(err)
		text += file.Name + "\n" + string(content)
	}
	for words, want := range map[string]bool{with: true, without: false} {
		for word := range strings.FieldsSeq(words) {
			if strings.Contains(text, word) != want {
				f.Errorf("the export of %s by %s has %s: %v", body, token, word, !want)
			}
		}
	}
}

func TestPersonalDataOfANumber(t *testing.T) {
	f := newFixture(t, false)
	f.delivering()
	box, now := f.leaveMessage(), f.clock.Now()
	const eve, subject = "+4930123456", `{"number":"+49 30 123456"}`
	call := func(d tenantData, from, to string, concealed bool) string {
		c := store.Call{ID: store.NewCallID(), CustomerID: d.customer.ID, Direction: "in", From: from, To: to, Concealed: concealed,
			StartedAt: now, EndedAt: now}
		f.must(f.store.Deliver(t.Context(), store.Batch{Calls: []store.Call{c},
			Steps: []store.CallStep{{CallID: c.ID, Seq: 1, At: now, Step: "caller", Detail: from}}}))
		return " " + string(c.ID)
	}
	own := call(f.one, eve, "1", false) + call(f.one, "+4940777777", eve, true)
	hidden := call(f.two, eve, "2", false) + call(f.one, eve, "1", true)
	line := func(id, speaker, text string) store.SpokenLine {
		return store.SpokenLine{Transcript: f.one.transcript,
			Line: store.TranscriptLine{ID: id, Speaker: speaker, Text: text, StartedAt: now, EndedAt: now}}
	}
	f.must(f.store.Deliver(t.Context(), store.Batch{Spoken: []store.SpokenLine{line("a", eve, "Mine"), line("b", "bob", "Gossip "+eve)},
		Events: []store.ConferenceEvent{{ConferenceID: f.one.conference.ID, Seq: 1, At: now, Kind: "joined", ParticipantID: "p",
			Detail: []byte(`{"caller":"` + eve + `"}`)}}}))

	f.exportsPersonalData("customer", subject, "Mine mix.wav 0123456789 voice-mail/ RIFF"+own, "Gossip 4940777777 missing"+hidden)
	f.exportsPersonalData("operator", subject, own+hidden, "Gossip 4940777777")
	f.exportsPersonalData("other", subject, "calls.jsonl", "Mine mix.wav voice-mail/"+own)
	f.exportsPersonalData("customer", fmt.Sprintf(`{"customerId":%q}`, f.one.customer.ID),
		"Gossip usage-records ledger-entries conferences transcripts audited-changes", "4940777777 "+string(f.two.customer.ID))

	f.answers(http.StatusOK, "operator", http.MethodPatch, "/retention", `{"protectionDays":0}`)
	dry := f.erase("customer", `{"number":"004930123456","dryRun":true}`)
	if dry.Records["calls"] != 2 || dry.Records["voice-mail"] != 1 || len(f.config.Mailboxes.Messages(box)) != 1 {
		t.Errorf("%+v", dry)
	}
	e := f.erase("operator", subject)
	if e.State != "done" || e.Records["calls"] != 4 || e.Records["recordings"] != 1 {
		t.Errorf("%+v", e)
	}
	f.exportsPersonalData("operator", subject, "subject.json", ".jsonl .wav")
	f.answers(http.StatusNotFound, "customer", http.MethodGet, "/erasures/"+e.ID, "")
	f.answers(http.StatusNotFound, "other", http.MethodGet, "/erasures/"+dry.ID, "")
	if text := fmt.Sprint(f.trail("operator", ""), f.logged()); strings.Contains(text, "123456") || !strings.Contains(text, "dryRun") {
		t.Error(text)
	}
}

func TestErasureOfUsersWhoWereRemoved(t *testing.T) {
	f := newFixture(t, false)
	f.delivering()
	f.answers(http.StatusOK, "operator", http.MethodPut, "/sip-users/bob", `{`+loginOfOne+`,"name":"Robert"}`)
	f.must(f.store.PutTrailEntry(t.Context(), store.TrailEntry{ID: store.NewTrailID(), At: f.clock.Now(), CustomerID: f.one.customer.ID,
		Operation: "edit-room", By: store.Author{Name: f.one.person.Name, TokenID: store.TokenID(f.one.person.ID), Address: "192.0.2.7"}}))
	for user, path := range map[string]string{"bob": "/sip-users/bob", f.one.person.Email: "/people/" + string(f.one.person.ID)} {
		if e := f.erase("customer", `{"dryRun":true,"user":"`+user+`"}`); len(e.InUse) != 1 {
			t.Errorf("%+v", e)
		}
		f.answers(http.StatusNoContent, "operator", http.MethodDelete, path, "")
		if e := f.erase("operator", `{"user":"`+user+`"}`); len(e.InUse) != 0 {
			t.Errorf("%+v", e)
		}
	}
	text := fmt.Sprint(f.trail("operator", ""))
	for _, word := range []string{"bob", "Robert", "Ann", "ann@", "192.0.2.7"} {
		if strings.Contains(text, word) {
			t.Errorf("%s is in %s", word, text)
		}
	}
}

func TestPersonalDataUnderFormerNames(t *testing.T) {
	f := newFixture(t, false)
	f.delivering()
	rename := func(from, to string) exchange {
		return exchange{"operator", "PATCH /sip-users/" + from, `{"password":"long enough","name":"","username":"` + to + `"}`, 200, ""}
	}
	f.exchanges([]exchange{
		{"operator", "PUT /sip-users/maiden", `{` + loginOfOne + `,"name":"Mia Moss"}`, 200, ""},
		rename("maiden", "desk"), rename("desk", "married"),
		{"operator", "PUT /sip-users/desk", `{` + loginOfOne + `}`, 200, ""},
		rename("desk", "successor"),
	})
	now := f.clock.Now()
	for _, name := range []string{"maiden", "desk", "married"} {
		f.must(f.store.Deliver(t.Context(), store.Batch{Calls: []store.Call{{ID: store.NewCallID(), CustomerID: f.one.customer.ID,
			Direction: "in", From: name, To: "from-" + name, StartedAt: now, EndedAt: now}}}))
	}
	for _, reason := range []string{"Refund of Mia Moss's call", "Mia Mossman married"} {
		_, err := f.store.PostEntry(t.Context(), store.LedgerEntry{ID: store.NewEntryID(), AccountID: f.one.account.ID, At: now,
			Kind: store.EntryAdjustment, Amount: 5, Reason: reason, Author: "test"})
		f.must(err)
	}
	const subject = `{"user":"married"}`
	f.exportsPersonalData("customer", subject, "from-maiden from-married", "from-desk Refund")
	f.answers(http.StatusNoContent, "operator", http.MethodDelete, "/sip-users/married", "")
	if e := f.erase("operator", subject); e.Records["calls"] != 2 || e.Records["ledger-entries"] != 1 {
		t.Errorf("%+v", e)
	}
	f.exportsPersonalData("operator", fmt.Sprintf(`{"customerId":%q}`, f.one.customer.ID), `"desk" Mossman`, `"maiden" "married" Refund`)
}

func TestResellerErasesNoBooks(t *testing.T) {
	f := newScopedFixture(t)
	f.delivering()
	account := "/accounts/" + string(f.one.account.ID)
	f.exchanges([]exchange{
		{"operator", "POST " + account + "/top-ups", `{"amount":"500","reason":"invoice 17"}`, 201, ""},
		{"operator", "PUT /sip-users/bob", `{` + loginOfOne + `,"name":"Robert"}`, 200, ""},
		{"customer", "PATCH /sip-users/bob", `{"email":"bob@one.example","callsOut":false}`, 200, ""},
	})
	books := func() string { return fmt.Sprint(f.trail("operator", "who=operator")) }
	before := books()
	f.clock.Advance(100 * 24 * time.Hour)
	f.erase("reseller", fmt.Sprintf(`{"customerId":%q}`, f.one.customer.ID))
	f.clock.Advance(personal.MaxWait) // for the running conference
	f.must(f.config.PersonalData.Eraser.Work(t.Context()))
	if after := books(); after != before {
		t.Errorf("the operator's entries were\n%s\nand are\n%s", before, after)
	}
	f.exchanges([]exchange{
		{"operator", "GET " + account + "/entries", "", 200, "invoice 17"},
		{"reseller", "GET /erasures", "", 200, `"kept":["ledger-entries","audited-changes"]`},
		{"operator", "GET /audit?operation=edit-sip-user", "", 200, `{"name":"callsOut","old":"true","new":"false"},{"name":"email"}`},
	})
}

func TestErasureFollowsChangesOfTheDialPlan(t *testing.T) {
	f := newFixture(t, false)
	f.delivering()
	f.must(f.store.PutCall(t.Context(), store.Call{ID: store.NewCallID(), CustomerID: f.one.customer.ID, Direction: "in", From: "cat",
		To: "*44584", StartedAt: f.clock.Now(), EndedAt: f.clock.Now()}))
	f.exchanges([]exchange{
		{"customer", "PATCH /customers/one/office", `{"codes":{"intercom":"*44"}}`, 200, ""},
		{"customer", "PATCH /customers/one/office", `{"codes":{"intercom":"*45"}}`, 200, ""},
		{"operator", "PUT /sip-users/584", `{` + loginOfOne + `}`, 200, ""},
		{"operator", "DELETE /sip-users/584", "", 204, ""},
		{"operator", "PUT /sip-users/heir", `{` + loginOfOne + `,"extension":"584"}`, 200, ""},
		{"operator", "PUT /sip-users/cat", `{` + loginOfOne + `,"extension":"585"}`, 200, ""},
		{"customer", "PATCH /sip-users/cat/speed-dials", `{"speedDials":{"1":"584","2":"*99584"}}`, 200, ""},
		{"customer", "POST /erasures", `{"user":"585","unlisted":true}`, 422, "not an extension"},
	})
	f.clock.Advance(time.Hour)
	if e := f.erase("operator", `{"user":"584"}`); e.Records["calls"] != 1 {
		t.Errorf("the call under the former code is not found: %+v", e)
	}
	f.exchanges([]exchange{{"customer", "GET /sip-users/cat/speed-dials", "", 200, `{"1":"584","2":"*99584"}`}})
}

func TestRefusedErasures(t *testing.T) {
	f := newFixture(t, false)
	one := `"customerId":"` + string(f.one.customer.ID) + `"`
	f.exchanges([]exchange{
		{"operator", "POST /erasures", `{}`, 422, "name a number"},
		{"operator", "POST /erasures", `{"number":"",` + one + `}`, 422, ""},
		{"operator", "POST /erasures", `{"number":null,` + one + `}`, 422, ""},
		{"operator", "POST /personal-data/export", `{"number":null,` + one + `}`, 422, ""},
		{"operator", "POST /erasures", `{"user":" ",` + one + `}`, 422, ""},
		{"operator", "POST /erasures", `{"number":"101"}`, 422, "extension"},
		{"operator", "POST /erasures", `{"number":"4930123456","user":"bob"}`, 422, ""},
		{"operator", "POST /erasures", `{"user":"nobody"}`, 404, "its customer"},
		{"operator", "POST /erasures", `{"user":"nobody",` + one + `}`, 404, "spelling"},
		{"customer", "POST /personal-data/export", `{"user":"nobody"}`, 404, "spelling"},
		{"customer", "POST /erasures", `{"user":"` + f.one.room.Name + `"}`, 404, "spelling"},
		{"customer", "POST /erasures", `{"unlisted":true,"user":"` + f.one.room.Name + `"}`, 422, "name of a room"},
		{"operator", "POST /erasures", `{"unlisted":true,` + one + `}`, 422, "name the user"},
		{"operator", "POST /erasures", `{"unlisted":true,"user":"nobody"}`, 422, "its customer"},
		{"customer", "POST /erasures", `{` + one + `}`, 403, ""},
		{"other", "POST /erasures", `{"user":"bob",` + one + `}`, 404, ""},
		{"other", "POST /erasures", `{"user":"` + f.one.person.Email + `"}`, 404, ""},
	})
	const bob = `{"user":"bob","unlisted":true}`
	for range rest.MaxRunningErasures {
		f.answers(http.StatusCreated, "customer", http.MethodPost, "/erasures", bob)
	}
	f.answers(http.StatusTooManyRequests, "customer", http.MethodPost, "/erasures", bob)
	f.answers(http.StatusCreated, "other", http.MethodPost, "/erasures", bob)
}

func TestPortalErases(t *testing.T) {
	testenv.Long(t)
	f := newFixture(t, false)
	box := f.leaveMessage()
	f.clock.Advance(time.Second)
	b := dialogUser{f.portal(t, "operator")}
	b.visit("personal-data")
	b.Click("main", "Export")
	b.submit("Export", "who", "+49 30 123456")
	b.Shows("Exported.")
	b.Click("main", "New erasure")
	b.submit("Start a dry run", "who", "+49 30 123456", "customer", "one")
	b.Shows("Would be erased")
	b.Click("main", "Erase")
	b.submit("Erase")
	b.Shows("Erased")
	f.must(f.config.PersonalData.Eraser.Work(t.Context()))
	b.Shows("Done")
	if left := f.config.Mailboxes.Messages(box); len(left) > 0 {
		t.Errorf("%+v", left)
	}
}
