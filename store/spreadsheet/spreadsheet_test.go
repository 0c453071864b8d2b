package spreadsheet

import (
	"bytes"
	"encoding/csv"
	"reflect"
	"strings"
	"testing"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"pgregory.net/rapid"
)

// A text that a spreadsheet would take for something else is marked, and comes back.
func TestTextsAreKept(t *testing.T) {
	for text, want := range map[string]string{
		"Sales": "Sales", "123456": "123456", "0": "0", "0123": "'0123", "+49 89 123": "'+49 89 123", "498912345678": "'498912345678", "1-2": "'1-2", "3/4": "'3/4",
		"1.10": "'1.10", "2E5": "'2E5", "Mar 1": "'Mar 1", "12 Dez": "'12 Dez", "May": "May", "3rd floor": "3rd floor", "=1+2": "'=1+2", "@x": "'@x", "'t": "''t",
		"a;=1": "a;'=1", "true": "'true", "9:30": "'9:30",
	} {
		if got := Escape(text); got != want || Unescape(got) != text {
			t.Errorf("%q is written %q and read %q, want %q", text, got, Unescape(got), want)
		}
	}
	if got := Unescape("'Til Tuesday"); got != "'Til Tuesday" {
		t.Errorf("an apostrophe of its own: %q", got)
	}
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.StringOf(rapid.RuneFrom([]rune("a0'=+-@;\"\t 1e.,＝"))).Draw(t, "text")
		if got := Unescape(Escape(text)); got != text {
			t.Errorf("%q is written %q and read %q", text, Escape(text), got)
		}
	})
}

// However a table was saved, its cells are the same.
func TestReadAsSaved(t *testing.T) {
	want := [][]string{{"Name", "Code"}, {"Müller & Söhne", "0123"}, {"Kö, ln", "+49"}}
	var saved bytes.Buffer
	if err := csv.NewWriter(&saved).WriteAll(want); err != nil {
		t.Fatal(err)
	}
	text := saved.String()
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text)
	if err != nil {
		t.Fatal(err)
	}
	old, err := charmap.Windows1252.NewEncoder().String(text)
	if err != nil {
		t.Fatal(err)
	}
	book, err := NewWorkbook()
	if err != nil {
		t.Fatal(err)
	}
	defer book.Close()
	for _, row := range want {
		if err := book.Add(row); err != nil {
			t.Fatal(err)
		}
	}
	var workbook bytes.Buffer
	if _, err := book.WriteTo(&workbook); err != nil {
		t.Fatal(err)
	}
	semicolons := strings.ReplaceAll(strings.ReplaceAll(text, `"Kö, ln"`, "Kö| ln"), ",", ";")
	for name, file := range map[string]string{"plain": text, "BOM": "\uFEFF" + text, "UTF-16": utf16, "old": old, "Mac": strings.ReplaceAll(text, "\n", "\r"), "empty rows": "\n,,\n" + text + ",,\n",
		"semicolons": strings.ReplaceAll(semicolons, "|", ","), "workbook": workbook.String()} {
		tables, err := Read([]byte(file), Options{Encoding: "windows-1252"})
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		found := false
		for _, table := range tables {
			var got [][]string
			for _, row := range table.Rows {
				got = append(got, row.Cells)
			}
			found = found || reflect.DeepEqual(got, want)
		}
		if !found {
			t.Errorf("%s: %+v", name, tables)
		}
	}
	if _, err := Read([]byte(old), Options{}); err == nil || !strings.Contains(err.Error(), `line 2 is not in Unicode: if this is "Müller & Söhne"`) {
		t.Errorf("an old encoding: %v", err)
	}
}
