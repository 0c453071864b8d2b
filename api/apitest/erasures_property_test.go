package apitest

import (
	"context"
	"database/sql"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore/sqltest"
	"github.com/conclave-voice/conclave/testenv"
)

// collidingParties are usernames and numbers that are also settings, roles, limits, columns, park slots, or parts of one another.
var collidingParties = []string{"584", "true", "receptionist", "703", "+4930123456", "name", "15", "1584", "+14930123456", "+49301234567"}

// secretMark stands for all that is known about the subject besides its name or number.
const secretMark = "Zed Secret"

func TestErasureChangesOnlyItsSubject(t *testing.T) { eraseAmongNamesakes(t, 0, 5) }

func TestErasureChangesOnlyItsSubjectWithManySeeds(t *testing.T) {
	testenv.Long(t)
	eraseAmongNamesakes(t, 5, 20)
}

// eraseAmongNamesakes makes the records of everybody else first. So it knows without any search which rows must not change.
func eraseAmongNamesakes(t *testing.T, firstSeed, endSeed int) {
	for seed := firstSeed; seed < endSeed; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			w, subject := newNamesakes(t, seed), collidingParties[seed%len(collidingParties)]
			w.addBystanders(subject)
			ofOthers := w.rows()
			w.addParty(subject, secretMark)
			before := w.rows()
			for row := range before {
				ofOperator := strings.HasPrefix(row, "revision|") || strings.Contains(row, "|operator|")
				ofOthers[row] = ofOthers[row] || ofOperator && w.requester == "customer"
			}
			w.eraseParty(subject)
			after := w.rows()
			for row := range before {
				if !after[row] && (ofOthers[row] || !erasedTables.MatchString(row)) {
					t.Errorf("the erasure of %s has changed %s", subject, row)
				}
			}
			for row := range after {
				if !ofOthers[row] && w.names(row, subject) {
					t.Errorf("%s is still in %s", subject, row)
				}
			}
			if was, is := settingsIn(before), settingsIn(after); len(was) == 0 || !slices.Equal(was, is) {
				t.Errorf("the audited settings were %v, and are %v", was, is)
			}
		})
	}
}

var (
	// erasedTables are those of the manual in which the subject has rows.
	erasedTables   = regexp.MustCompile(`^(call|call_step|participant|xdr|ledger_entry|trail_entry|revision|office state)\|`)
	auditedSetting = regexp.MustCompile(`\{"name":"(callsOut|doNotDisturb|role|voiceMail|ringSeconds|maxParticipants|amount)"[^}]*\}`)
)

func settingsIn(rows map[string]bool) []string {
	return slices.Sorted(slices.Values(auditedSetting.FindAllString(fmt.Sprint(slices.Collect(maps.Keys(rows))), -1)))
}

// namesakes are two customers whose names, extensions and numbers collide.
type namesakes struct {
	*fixture
	random    *rand.Rand
	db        *sql.DB
	requester string
	mailCode  string // of the first customer, to leave a message
	callers   int
}

// diallingInside stores each forwarding as it was typed.
type diallingInside struct{ inviting }

func (diallingInside) Explain(_ context.Context, q outbound.Query) (dialplan.Target, error) {
	return dialplan.Target{Kind: dialplan.SIPUser, Name: q.Dialled}, nil
}

func newNamesakes(t *testing.T, seed int) *namesakes {
	path := filepath.Join(t.TempDir(), "conclave.db")
	if err := sqltest.Migrate("sqlite://" + path); err != nil {
		t.Fatal(err)
	}
	opened := sqltest.Open(t, "sqlite://"+path)
	opened.PackTraces(seed%2 == 0)
	w := &namesakes{fixture: fixtureOn(t, opened, false), random: rand.New(rand.NewPCG(uint64(seed), 0))}
	db, err := sql.Open("sqlite", path)
	w.must(err)
	t.Cleanup(func() { w.must(db.Close()) })
	w.db, w.requester, w.mailCode = db, w.pick("customer", "operator"), w.pick("*99", "*991", "#4")
	w.reconfigure(func(c *backend.Config) { c.Inviter = diallingInside{} })
	w.delivering()
	w.clock.Advance(time.Minute) // the fixture's recordings have ended
	w.send("customer", "PATCH /customers/one/office", `{"ringSeconds":15,"intercom":true,"codes":{"leave-message":%q}}`, w.mailCode)
	return w
}

func (w *namesakes) pick(choices ...string) string { return choices[w.random.IntN(len(choices))] }

func (w *namesakes) send(token, request, body string, args ...any) {
	w.Helper()
	method, path, _ := strings.Cut(request, " ")
	if status, text := w.ask(token, method, rest.Prefix+path, fmt.Sprintf(body, args...)); status >= http.StatusMultipleChoices {
		w.Fatalf("%s: %d %s", request, status, text)
	}
}

func (w *namesakes) addBystanders(subject string) {
	// An extension cannot be a colleague's username at the same time, but it can have been.
	w.send("operator", "POST /sip-users", `{"username":"desk","account":"account one"}`)
	for _, extension := range []string{"584", "703", "15", w.pick("5840", "84")} {
		w.send("customer", "PATCH /sip-users/desk", `{"extension":%q}`, extension)
	}
	for _, i := range w.random.Perm(len(collidingParties)) {
		if party := collidingParties[i]; party != subject {
			w.addParty(party, "By Stander")
		}
	}
	w.addCaller("customer", w.one, "*703", "*0584", "*2815")
	w.send("operator", "POST /accounts/"+string(w.one.account.ID)+"/top-ups", `{"amount":"49301234.56","reason":"invoice 584, true"}`)
	w.send("customer", "POST /people", `{"name":"Rita","email":"rita@one.example","role":"receptionist"}`)
	if subject[0] != '+' {
		w.send("customer", "POST /rooms", `{"name":%q,"account":"account one","codeSpace":"space one","maxParticipants":15}`, subject)
	}
	if subject[0] != '+' || w.requester == "customer" {
		w.addCaller("other", w.two, subject, "*99"+subject)
	}
}

// addParty makes a user or an outside number, which calls a colleague and is called by it.
func (w *namesakes) addParty(party, mark string) {
	destinations := []string{party, "*67" + strings.TrimPrefix(party, "+")}
	if party[0] != '+' {
		w.send("operator", "POST /sip-users", `{"username":%q,"account":"account one","callsOut":true}`, party)
		w.send("customer", "PATCH /sip-users/"+party, `{"name":%q,"callsOut":false,"voiceMail":"on"}`, mark)
		w.send("customer", "PATCH /sip-users/"+party+"/forwarding", `{"doNotDisturb":true}`)
		destinations = []string{party, w.mailCode + party, w.pick("**", "*80", "*67"+w.mailCode) + party}
	}
	colleague := w.addCaller("customer", w.one, destinations...)
	w.addCall(w.one, party, colleague.Username, mark)
	r := w.config.Mailboxes.Record(mailbox.Of(w.one.customer.ID, colleague),
		mailbox.Message{ID: "m1", From: mailbox.Caller{Number: party, Name: mark}, To: colleague.Username, At: w.clock.Now()})
	r.Tape.Push(twoSeconds, nil)
	_, err := r.Deliver()
	w.must(err)
}

// addCaller makes a user who has called some destinations, and stored them in its phone's settings.
func (w *namesakes) addCaller(token string, d tenantData, destinations ...string) store.SIPUser {
	w.callers++
	name := fmt.Sprint("caller", w.callers)
	w.send("operator", "POST /sip-users", `{"username":%q,"account":%q}`, name, d.account.ID)
	for i, to := range destinations {
		w.send(token, "PATCH /sip-users/"+name+"/speed-dials", `{"speedDials":{"%d":%q}}`, i, to)
		w.send(token, "PATCH /sip-users/"+name+"/forwarding", `{%q:%q}`, w.pick("always", "busy", "noAnswer"), to)
		w.addCall(d, name, to, "to "+to)
	}
	u, err := w.store.SIPUser(w.Context(), "conclave", name)
	w.must(err)
	return u
}

func (w *namesakes) addCall(d tenantData, from, to, detail string) {
	now, p := w.clock.Now(), d.left
	p.ID, p.CallID, p.Caller, p.Called = store.NewParticipantID(), store.NewCallID(), from, to
	p.JoinedAt = now
	w.must(w.store.Deliver(w.Context(), store.Batch{
		Calls: []store.Call{{ID: p.CallID, CustomerID: d.customer.ID, Direction: "in", From: from, To: to, StartedAt: now, EndedAt: now}},
		Steps: []store.CallStep{{CallID: p.CallID, Seq: 1, At: now, Step: "caller", Detail: detail},
			{CallID: p.CallID, Seq: 2, At: now, Step: "settle", Detail: "15 s of 584 s"}},
		Stays: []store.PromisedStay{{Participant: p}}, Ends: []store.XDR{w.record(p)}}))
}

// eraseParty also waits for the end of the protection period.
func (w *namesakes) eraseParty(party string) {
	kind := "user"
	if party[0] == '+' {
		kind = "number"
	}
	w.clock.Advance(time.Hour)
	if w.requester == "operator" {
		w.clock.Advance(max(0, w.clock.Until(time.Now()))) // revisions have the system's time
	}
	if e := w.erase(w.requester, fmt.Sprintf(`{%q:%q}`, kind, party)); (len(e.Deferred) == 2) != (w.requester == "customer") {
		w.Errorf("the %s has got %+v", w.requester, e)
	}
	w.clock.Advance(90 * 24 * time.Hour)
	w.must(w.config.PersonalData.Eraser.Work(w.Context()))
}

// names reports whether a record has the mark, or a party at the end of a column or of a JSON value.
func (w *namesakes) names(row, party string) bool {
	switch {
	case !erasedTables.MatchString(row):
		return false
	case strings.HasPrefix(row, "revision|"):
		return strings.Contains(row, "/"+party+`"`)
	}
	row = strings.ReplaceAll(auditedSetting.ReplaceAllString(row, ""), `"name":"name"`, "")
	value := `[|" ]\+?([*#][*#0-9]*)?` + strings.TrimPrefix(party, "+") + `([|@]|"[^:])`
	return strings.Contains(row, secretMark) || regexp.MustCompile(value).MatchString(row)
}

// rows returns those of all tables and of the office state.
func (w *namesakes) rows() map[string]bool {
	w.must(w.journal.Drained(w.Context()))
	rows := map[string]bool{}
	const queries = `SELECT 'SELECT concat_ws(''|'', ''' || t.name || ''', ' || group_concat('"' || c.name || '"')
		|| ') || ''|'' FROM ' || t.name
		FROM sqlite_schema t, pragma_table_info(t.name) c WHERE t.type = 'table' GROUP BY t.name`
	for _, query := range w.column(queries) {
		for _, row := range w.column(query) {
			rows[row] = true
		}
	}
	for kind := range strings.FieldsSeq("forwarding speed-dial do-not-disturb mailbox.message mailbox.used") {
		for _, r := range w.config.OfficeState.Records(kind) {
			rows[fmt.Sprintf("office state|%s|%s|%s|%s|", kind, r.Owner, r.ID, r.Value)] = true
		}
	}
	return rows
}

func (w *namesakes) column(query string) (values []string) {
	result, err := w.db.QueryContext(w.Context(), query)
	w.must(err)
	defer result.Close()
	for result.Next() {
		var value string
		w.must(result.Scan(&value))
		values = append(values, value)
	}
	w.must(result.Err())
	return values
}
