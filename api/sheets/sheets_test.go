package sheets

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

// Package apitest tests imports into a real store. These tests look at the requests that a file becomes.

// recorder is a Target and a Source with fixed objects. It records the requests of a saved draft.
type recorder struct {
	objects        []object
	pending, saved []string
}

func (r *recorder) Names(context.Context, []string) (map[string]string, error) {
	return map[string]string{"a1": "Sales"}, nil
}

// List returns one object a page.
func (r *recorder) List(_ context.Context, after string) (views []any, next string, err error) {
	if len(after)+1 < len(r.objects) {
		next = after + "."
	}
	return []any{r.objects[len(after)]}, next, nil
}

func (r *recorder) Draft(ctx context.Context, do func(context.Context, Draft) error) error {
	r.pending = nil
	err := do(ctx, r)
	if err == nil {
		r.saved = append(r.saved, r.pending...)
	}
	return err
}

func (r *recorder) Find(_ context.Context, row Row) (any, error) {
	for _, o := range r.objects {
		if o["name"] == row.Name() || o["id"] == row.Cell("id") {
			return o, nil
		}
	}
	return nil, nil
}

func (r *recorder) Create(_ context.Context, key Key, body []byte) (any, error) {
	r.pending = append(r.pending, fmt.Sprintf("create %s %s", key.ID, body))
	return nil, nil
}

func (r *recorder) Update(_ context.Context, key Key, body []byte) (any, error) {
	r.pending = append(r.pending, fmt.Sprintf("update %s %s", key.ID, body))
	return nil, nil
}

func (r *recorder) Warnings(context.Context, []any) [][]string { return nil }

func (r *recorder) OwnsNumber(context.Context, string, string) (bool, error) { return false, nil }

func (r *recorder) Place(context.Context, Row) (Placement, error) { return Placement{}, nil }

func (r *recorder) TariffCurrency(context.Context, string) (string, error) { return "USD", nil }

type (
	createBody struct {
		Name    string `json:"name"`
		Account string `json:"account"`
	}
	updateBody struct {
		Account         string          `json:"account,omitempty"`
		MaxParticipants int             `json:"maxParticipants,omitempty" maximum:"5000"`
		Schedule        json.RawMessage `json:"schedule,omitempty"`
	}
)

func importRooms(t *testing.T, target Target, file string, days spreadsheet.DayOrder, dryRun bool) (v1.Import, error) {
	t.Helper()
	tables, err := Parser.Do(ParserOptions("", ""), []byte(file))
	if err != nil {
		t.Fatal(err)
	}
	schemas := huma.NewMapRegistry("#/", huma.DefaultSchemaNamer)
	im := Importer{Kind: Rooms, Target: target,
		Create: SchemaOf(schemas, reflect.TypeFor[createBody]()), Update: SchemaOf(schemas, reflect.TypeFor[updateBody]()),
		Problem: func(err error) (p huma.StatusError, internal bool) {
			internal = !errors.As(err, &p)
			return p, internal
		}}
	return im.Import(t.Context(), tables, days, dryRun)
}

func TestRowsBecomeRequests(t *testing.T) {
	const headings = "Room,Account,max_participants,schedule start\n"
	for name, c := range map[string]struct {
		row  string
		days spreadsheet.DayOrder
		want []string
	}{
		"unchanged": {row: "Board,Sales,10,"},
		"changed":   {row: `Board,Sales,"1,200",`, want: []string{`update r1 {"maxParticipants":1200}`}},
		"new": {row: "New,Sales,5,",
			want: []string{`create New {"account":"Sales","name":"New"}`, `update New {"maxParticipants":5}`}},
		"day first":    {"Board,,,03/02/2037 10:00", "day-first", []string{`update r1 {"schedule":{"start":"2037-02-03 10:00"}}`}},
		"month first":  {"Board,,,03/02/2037 10:00", "month-first", []string{`update r1 {"schedule":{"start":"2037-03-02 10:00"}}`}},
		"cleared cell": {row: "Board,-,,", want: []string{`update r1 {"account":""}`}},
	} {
		target := &recorder{objects: []object{{"id": "r1", "name": "Board", "accountId": "a1", "maxParticipants": 10}}}
		if _, err := importRooms(t, target, headings+c.row+"\n", c.days, false); err != nil || !reflect.DeepEqual(target.saved, c.want) {
			t.Errorf("%s: requests %q, error %v; want %q", name, target.saved, err, c.want)
		}
	}
}

func TestExportedTextIsImportedUnchanged(t *testing.T) {
	for _, name := range []string{clearCell, "#N/A", "'=A"} {
		target := &recorder{objects: []object{{"id": "r1", "name": name}}}
		export, err := NewExport(t.Context(), Rooms, target)
		if err != nil {
			t.Fatal(err)
		}
		var file strings.Builder
		if err := export.WriteXLSX(t.Context(), &file); err != nil {
			t.Fatal(err)
		}
		if report, err := importRooms(t, target, file.String(), "", false); err != nil || report.Same != 1 || len(target.saved) > 0 {
			t.Errorf("%s: report %+v, requests %q, error %v", name, report, target.saved, err)
		}
	}
}

func TestRejectedRowSavesNothing(t *testing.T) {
	const file = "name,account,max participants\nGood,Sales,\nLarge,Sales,9000\nGood,Sales,\nOrphan,,\n"
	target := &recorder{}
	if report, err := importRooms(t, target, file, "", true); err != nil || report.New != 1 || report.Refused != 3 {
		t.Errorf("dry run: %+v, %v", report, err)
	}
	if _, err := importRooms(t, target, file, "", false); err == nil || !strings.Contains(err.Error(), "3 of 4") {
		t.Errorf("import: %v", err)
	}
	if len(target.saved) > 0 {
		t.Errorf("saved %q", target.saved)
	}
}

func TestUnreadCellsAreReported(t *testing.T) {
	report, err := importRooms(t, &recorder{}, "Rooms\nname,account,,colour\nA,Sales,x,red\n,,a note\nname,account,,colour\n"+
		"B,Sales,,red,green\n#REF!,Sales\nTotal,,3\n", "", true)
	if err != nil {
		t.Fatal(err)
	}
	text, _ := json.Marshal(report)
	for _, want := range []string{`"ignored":["no. 3","colour","no. 5"]`, "row 1 is not read", "row 4 is not read", "row 5 is not read",
		"row 8 is not read", "it has 5 cells, and the headings have 4", "a formula has no result", `"new":1`} {
		if !strings.Contains(string(text), want) {
			t.Errorf("no %s in %s", want, text)
		}
	}
}

func TestExportShowsNamesAndNoPasswords(t *testing.T) {
	source := &recorder{objects: []object{
		{"username": "0042", "accountId": "a1", "password": "secret"},
		{"username": "bob", "realm": "pbx"},
	}}
	for raw, want := range map[bool]string{
		false: "username,realm,account,calls out,name,number,extension,pickup group,voice mail,e-mail\n'0042,,Sales,,,,,,,\nbob,pbx,,,,,,,,\n",
		true:  "username,realm,account,calls out,name,number,extension,pickup group,voice mail,e-mail\n0042,,Sales,,,,,,,\nbob,pbx,,,,,,,,\n",
	} {
		export, err := NewExport(t.Context(), SIPUsers, source)
		if err != nil {
			t.Fatal(err)
		}
		var file strings.Builder
		if err := export.WriteCSV(t.Context(), &file, raw); err != nil || file.String() != want {
			t.Errorf("raw %v: %q, %v; want %q", raw, file.String(), err, want)
		}
	}
}
