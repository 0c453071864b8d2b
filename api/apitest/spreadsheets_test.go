package apitest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// upload sends a spreadsheet.
func (f *fixture) upload(token, path string, file string) (int, string) {
	f.Helper()
	return f.post(token, "/api/v1/spreadsheets/"+path, file)
}

// post sends a file.
func (f *fixture) post(token, path, file string) (int, string) {
	f.Helper()
	req, err := http.NewRequestWithContext(f.Context(), http.MethodPost, f.server.URL+path, strings.NewReader(file))
	f.must(err)
	req.Header.Set("Content-Type", "text/csv")
	req.Header.Set("Authorization", "Bearer "+f.tokens[token])
	res, err := http.DefaultClient.Do(req)
	f.must(err)
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	f.must(err)
	return res.StatusCode, string(text)
}

// imported summarizes an import's result, such as "line 2 new".
func (f *fixture) imported(token, path, file string) string {
	f.Helper()
	status, text := f.upload(token, path, file)
	if status != http.StatusOK {
		return fmt.Sprint(status, " ", text)
	}
	var r v1.Import
	f.must(json.Unmarshal([]byte(text), &r))
	var lines []string
	for _, l := range r.Lines {
		line := fmt.Sprintf("%d %s %s", l.Line, l.Name, l.Outcome)
		for _, c := range l.Fields {
			if l.Outcome == v1.LineChanged {
				line += fmt.Sprintf(" %s %s>%s", c.Name, c.Old, c.New)
			}
		}
		lines = append(lines, strings.TrimSpace(line+" "+l.Why))
	}
	return strings.Join(lines, "\n")
}

func (f *fixture) wants(got, want string) {
	f.Helper()
	if got != want {
		f.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// An import sets every supported field, and an export returns them unchanged.
func TestSpreadsheetsGoInAndOut(t *testing.T) {
	f := newFixture(t, false)
	f.wants(f.imported("operator", "customers", "Our customers\n\nName;Notes\nAcme;x\nMüller & Söhne;\n=1+2;\n"), "4 Acme new\n5 Müller & Söhne new\n6 =1+2 new")
	if entries := f.trail("operator", "operation=import-customers"); len(entries) != 3 || entries[0].ObjectName == "" {
		t.Errorf("the audit trail has %+v", entries)
	}
	f.wants(f.imported("operator", "accounts", "Name;Customer;Tariff;Opening balance;Credit limit;Low balance;Blocked;Calls to\n0815;Acme;conferencing;10,50;1.000,00;5,00;ja;+49, +43\n+1;=1+2;conferencing;;;;;\n"),
		"2 0815 new\n3 +1 new")
	f.wants(f.imported("operator", "numbers", "number,customer,code space,language\n+49 89 1234567,Acme,acme,de\n"), "2 +49 89 1234567 new")
	f.wants(f.imported("operator", "sip-users", "username,account,password\ncarol,0815,long enough\n"), "2 carol new")
	f.wants(f.imported("operator", "rooms", "name,account,host code,guest code,keys,recording,moderated\nSales,0815,001234,004321,*6=mute-self,Off,Yes\n1-2,0815,,,,,\n"), "2 Sales new\n3 1-2 new")
	a, err := f.store.AccountByName(t.Context(), store.Scope{}, "0815")
	if err != nil || a.Balance.String() != "10.50" || a.CreditLimit.String() != "1000.00" || a.LowBalance.String() != "5.00" || !a.Blocked || strings.Join(a.Calls.To, ",") != "49,43" {
		t.Errorf("%+v, %v", a, err)
	}
	for _, kind := range []string{"customers", "accounts", "numbers", "sip-users", "rooms"} {
		for _, format := range []string{"csv", "xlsx", "csv&raw=true"} {
			status, file := f.ask("operator", http.MethodGet, "/api/v1/spreadsheets/"+kind+"?format="+format, "")
			if status != http.StatusOK {
				t.Fatalf("%s: %d %s", kind, status, file)
			}
			if got := f.imported("operator", kind, file); strings.Contains(got, v1.LineNew) || strings.Contains(got, v1.LineChanged) || !strings.Contains(got, v1.LineSame) || strings.Contains(got, v1.LineRefused) {
				t.Errorf("%s as %s comes back with changes:\n%s", kind, format, got)
			}
			if kind == "rooms" && format == "csv" && (!strings.Contains(file, "'001234") || !strings.Contains(file, "'1-2")) {
				t.Errorf("a spreadsheet would change it:\n%s", file)
			}
		}
	}
}

// One refused line prevents the whole import, and a dry run reports on each line.
func TestImportIsAtomic(t *testing.T) {
	f := newFixture(t, false)
	file := "name,account,guest code,max participants,id\nroom one,account one,,50,\nNew,account one,7777,,\nNew,account one,,,\nTwin,account one,7777,,\nBad,account one,12,,\n,account one,,,\nLost,nobody,,,\nMany,account one,,many,\nx,,,,nothing\n"
	want := "2 room one changed max participants 0>50\n3 New new\n4 New refused line 3 describes the same room; remove one of them\n" +
		"5 Twin refused line 3 has the same guest code\n" +
		"6 Bad refused guestCode: expected string to be 4 to 12 digits, or random\n7  refused the name is missing\n" +
		"8 Lost refused account \"nobody\" not found; list the accounts to check its id or name\n" +
		"9 Many refused max participants \"many\": write a whole number\n10 x refused no room has the id nothing; to create one, omit the id"
	f.wants(f.imported("customer", "rooms?dryRun=true", file), want)
	if got := f.imported("customer", "rooms", file); !strings.Contains(got, "nothing was imported because 7 of 9 lines were rejected, such as line 4 (New)") {
		t.Error(got)
	}
	rooms, err := f.store.ListRooms(t.Context(), store.Scope{CustomerID: f.one.customer.ID}, store.Page{})
	if err != nil || len(rooms) != 1 || rooms[0].MaxParticipants != 0 {
		t.Errorf("%+v, %v", rooms, err)
	}
	f.wants(f.imported("customer", "rooms", "name,max participants,id\nRenamed,50,"+string(f.one.room.ID)+"\n"), "2 Renamed changed name room one>Renamed max participants 0>50")
	if status, text := f.upload("reader", "rooms", file); status != http.StatusForbidden {
		t.Errorf("who may only read: %d %s", status, text)
	}
	if status, text := f.upload("operator", "customers", "M\xfcller\nname\n"); status != http.StatusUnprocessableEntity || !strings.Contains(text, "Müller") || !strings.Contains(text, "windows-1252") {
		t.Errorf("an old encoding: %d %s", status, text)
	}
	if status, text := f.upload("operator", "customers", ""); status != http.StatusBadRequest || !strings.Contains(text, "the file is empty") {
		t.Errorf("an empty file: %d %s", status, text)
	}
	if status, text := f.upload("operator", "customers", "colour\nred\n"); status != http.StatusUnprocessableEntity || !strings.Contains(text, `no heading row with a column \"name\"`) {
		t.Errorf("a file without names: %d %s", status, text)
	}
}

// A customer learns of no more codes of others by an import than by single requests.
func TestImportCountsGuesses(t *testing.T) {
	f := newFixture(t, false)
	f.must(f.store.CreateAccessNumber(t.Context(), store.AccessNumber{ID: store.NewAccessNumberID(), Number: "18009", Application: store.ApplicationConference, CodeSpace: "shared"}))
	file := "name,account,code space,guest code\n"
	for i := range 2 * store.MaxGuesses {
		r := f.one.room
		r.ID, r.CodeSpace, r.HostCode, r.GuestCode = store.NewRoomID(), "shared", "", fmt.Sprint(7000+i)
		_, err := f.store.CreateRoom(t.Context(), r, 6)
		f.must(err)
		file += fmt.Sprintf("r%d,account two,shared,%d\n", i, 7000+i)
	}
	if status, text := f.upload("other", "rooms?dryRun=true", file); status != http.StatusTooManyRequests {
		t.Errorf("%d %s", status, text)
	}
}

// A name has a spelling for each of its blanks. An import does not hold those of all its lines, however many they are.
func TestImportBoundsItsLookups(t *testing.T) {
	f := newFixture(t, false)
	var file strings.Builder
	file.WriteString("name,account\n")
	for i := range 5000 {
		fmt.Fprintf(&file, "%d%s,account one\n", i, strings.Repeat(" x", 125))
	}
	if status, text := f.upload("customer", "rooms?dryRun=true", file.String()); status != http.StatusUnprocessableEntity || !strings.Contains(text, "divide it") {
		t.Errorf("%d %.200s", status, text)
	}
}

// A balance opens the ledger of a new account, once.
func TestImportOfBalances(t *testing.T) {
	f := newFixture(t, false)
	f.wants(f.imported("operator", "customers", "Customer,Contact\nAcme,x\n"), "2 Acme new")
	const head = "name,customer,tariff,balance,currency,opening balance\n"
	file := head + "a,Acme,conferencing,\"1,250.50\",USD,\n"
	f.wants(f.imported("operator", "accounts", file), "2 a new")
	f.wants(f.imported("operator", "accounts", file), "2 a same")
	if _, text := f.upload("operator", "accounts", head+"a,,,9000,,\n"); !strings.Contains(text, "are not changed") {
		t.Errorf("another balance: %s", text)
	}
	if status, text := f.upload("customer", "accounts", file); status != http.StatusForbidden {
		t.Errorf("a customer: %d %s", status, text)
	}
	_, ledger := f.ask("operator", http.MethodGet, "/api/v1/accounts/a/entries", "")
	a, err := f.store.AccountByName(t.Context(), store.Scope{}, "a")
	if err != nil || a.Balance.String() != "1250.50" || strings.Count(ledger, `"amount"`) != 1 {
		t.Errorf("%+v, %v, %s", a, err, ledger)
	}
	const currency = "the account's tariff is in USD; use a tariff in the line's currency"
	f.wants(f.imported("operator", "accounts?dryRun=true", head+"a,,,,EUR,\nb,Acme,conferencing,€5,,\nc,Acme,conferencing,5,,6\n"),
		"2 a refused the line is in EUR but "+currency+"\n3 b refused the line is in € but "+currency+
			"\n4 c refused the balance is 5.00 but the opening balance is 6.00; omit one")
}

// Dates and numbers are read in the format that their column shows.
func TestImportOfDatesAndNumbers(t *testing.T) {
	f := newFixture(t, false)
	const head = "Room,account,max participants,schedule start,schedule zone\n"
	const first = "One,account one,\"1,200\",03/02/2037 10:00,Europe/Berlin\n"
	room := func(want string) {
		t.Helper()
		if _, text := f.ask("customer", http.MethodGet, "/api/v1/rooms", ""); !strings.Contains(text, want) {
			t.Errorf("no %s in %s", want, text)
		}
	}
	if got := f.imported("customer", "rooms", head+first); !strings.Contains(got, "--days") {
		t.Error(got)
	}
	f.wants(f.imported("customer", "rooms", head+first+"Two,account one,,15/01/2037 09:30,UTC\n"), "2 One new\n3 Two new")
	room(`"start":"2037-02-03T10:00"`)
	room(`"maxParticipants":1200`)
	f.wants(f.imported("customer", "rooms?days=day-first", head+first), "2 One same")
	f.wants(f.imported("customer", "rooms?days=month-first", head+first), "2 One changed schedule start 2037-02-03T10:00>2037-03-02T10:00")
}
