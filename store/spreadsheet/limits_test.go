package spreadsheet

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"
	"testing"
)

// xlsx packs a workbook of one sheet from the XML of its rows, shared strings and styles.
func xlsx(t testing.TB, rows, shared, styles string) []byte {
	t.Helper()
	var file bytes.Buffer
	archive := zip.NewWriter(&file)
	for _, part := range [][2]string{
		{"_rels/.rels", `<Relationships><Relationship Id="a" Type="x/officeDocument" Target="xl/workbook.xml"/></Relationships>`},
		{"xl/_rels/workbook.xml.rels", `<Relationships><Relationship Id="a" Type="x/worksheet" Target="/xl/s.xml"/>
			<Relationship Id="b" Type="x/sharedStrings" Target="t.xml"/><Relationship Id="c" Type="x/styles" Target="f.xml"/></Relationships>`},
		{"xl/workbook.xml", `<?xml version="1.0"?><workbook><sheets><sheet name="Old" state="hidden" r:id="a"/>
			<sheet name="S" sheetId="1" r:id="a"/></sheets></workbook>`},
		{"xl/s.xml", "<worksheet><sheetData>" + rows + "</sheetData></worksheet>"},
		{"xl/t.xml", "<sst>" + shared + "</sst>"},
		{"xl/f.xml", "<styleSheet>" + styles + "</styleSheet>"},
	} {
		w, err := archive.Create(part[0])
		if err == nil {
			_, err = io.WriteString(w, part[1])
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

var smallLimits = Limits{Rows: 1000, Columns: 50, Cells: 10_000, Unpacked: 1 << 20, Text: 1 << 20}

func TestLimitsAreNamed(t *testing.T) {
	many := strings.Repeat
	for name, c := range map[string]struct {
		file []byte
		want string
	}{
		"CSV rows":         {[]byte(many("a\n", 500_000)), "more than 1000 rows"},
		"CSV empty rows":   {[]byte("a" + many("\n", 3_000_000)), "more than 2097152 rows"},
		"CSV columns":      {[]byte(many(",", 50) + "a"), "row 1 has more than 50 columns"},
		"CSV cells":        {[]byte(many(many(";", 40)+"a\n", 900)), "more than 10000 cells"},
		"CSV long row":     {[]byte("a\n\n" + many("\"\n\",", 500_000)), "row 3 has more than 128 KiB"},
		"rows":             {xlsx(t, many("<row><c><v>1</v></c></row>", 1001), "", ""), "more than 1000 rows"},
		"far row":          {xlsx(t, `<row r="2000000000"/>`, "", ""), "more than 2097152 rows"},
		"far column":       {xlsx(t, `<row r="7"><c r="XFD7"><v>1</v></c></row>`, "", ""), "row 7 has more than 50 columns"},
		"gaps":             {xlsx(t, many(`<row><c r="AX1"><v>1</v></c></row>`, 900), "", ""), "more than 10000 cells"},
		"empty rows":       {xlsx(t, many("<row/>", 200_000), "", ""), "unpacks to more than 1 MiB"},
		"shared strings":   {xlsx(t, "", many("<si/>", 10_001), ""), "more than 10000 cells"},
		"one string often": {xlsx(t, many(`<row><c t="s"><v>0</v></c></row>`, 900), "<si><t>"+many("a", 9000)+"</t></si>", ""), "1 MiB of text"},
		"long cell":        {xlsx(t, "", "<si>"+many("<t>"+many("a", 1000)+"</t>", 200)+"</si>", ""), "more than 128 KiB"},
		"styles":           {xlsx(t, "", "", "<cellXfs>"+many("<xf/>", 70_000)+"</cellXfs>"), "more than 65536 styles"},
		"parts":            {[]byte("PK\x03\x04" + many("PK\x01\x02", 10_001)), "more than 10000 parts"},
	} {
		if _, err := Read(c.file, Options{Limits: smallLimits}); !errors.Is(err, ErrLimit) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
}

// Empty cells, and a wrong separator, do not count against a file.
func TestFilesAtTheLimits(t *testing.T) {
	for name, file := range map[string][]byte{
		"trailing separators": []byte(strings.Repeat("a;b"+strings.Repeat(";", 200)+"\n", 1000)),
		"commas in a cell":    []byte(strings.Repeat("a;b\n", 999) + "a;" + strings.Repeat("1,", 200)),
		"formatted cells":     xlsx(t, strings.Repeat(`<row><c r="B1"><v>1</v></c><c r="XFD1" s="1"/></row><row/>`, 1000), "", ""),
	} {
		tables, err := Read(file, Options{Limits: smallLimits})
		if err != nil || len(tables) != 1 || len(tables[0].Rows) != 1000 || len(tables[0].Rows[999].Cells) != 2 {
			t.Errorf("%s: %d tables, %v", name, len(tables), err)
		}
	}
}

func TestUnclosedQuoteIsRefused(t *testing.T) {
	for _, file := range []string{"a,b\n\"c,d\ne,f\n", "a,b\n\"c,d\n\"e\",f\n"} {
		if _, err := Read([]byte(file), Options{}); err == nil || !strings.Contains(err.Error(), "row 2 has a quotation mark") {
			t.Errorf("%q: %v", file, err)
		}
	}
	tables, err := Read([]byte("5\" disk,b\n\"c \"\"x\"\"\n d\",e\n"), Options{})
	if err != nil || tables[0].Rows[0].Cell(0) != `5" disk` || tables[0].Rows[1].Lines(0) != "c \"x\"\nd" {
		t.Errorf("%+v, %v", tables, err)
	}
}

func TestWorkbookCellsAsShown(t *testing.T) {
	for _, c := range []struct{ format, stored, want string }{
		{"General", "1.2299999999999999E-2", "0.0123"}, {"General", "4.9151E+11", "491510000000"}, {"General", "49.0", "49"},
		{"000000", "12345", "012345"}, {`000\ 000`, "12345", "012345"}, {`\+0`, "4989123", "+4989123"}, {"&quot;0&quot;#", "89", "089"},
		{"0.00", "0.0123", "0.0123"}, {"#,##0", "1200", "1200"}, {"0.00 &quot;USD&quot;;[Red]-0.00", "2", "2"}, {"0%", "0.07", "7%"},
		{"dd/mm/yyyy hh:mm", "46421.41666666666", "2027-02-03 10:00:00"}, {"[$-409]d-mmm", "46421", "2027-02-03"}, {"h:mm", "0.5", "12:00:00"},
	} {
		styles := fmt.Sprintf(`<numFmts><numFmt numFmtId="164" formatCode="%s"/></numFmts><cellStyleXfs><xf numFmtId="14"/></cellStyleXfs>
			<cellXfs><xf numFmtId="0"><alignment/></xf><xf numFmtId="164"/></cellXfs>`, c.format)
		tables, err := Read(xlsx(t, `<row><c s="1"><v>`+c.stored+`</v></c></row>`, "", styles), Options{})
		if err != nil || tables[0].Rows[0].Cell(0) != c.want {
			t.Errorf("%s as %s: %+v, %v, want %s", c.stored, c.format, tables, err, c.want)
		}
	}
	tables, err := Read(xlsx(t, `<x:row r='3'><x:c t="s"><x:v>1</x:v></x:c><!-- > --><c t="b"><v>1</v></c><c><f>A1</f></c>
		<c r="E3" t="inlineStr"><is><t><![CDATA[a<b]]></t></is></c><c><f>1+1</f><v>2</v></c></x:row>`,
		`<si/><si><r><t>R&amp;D_x000D_&#10;</t></r><r><t>東京</t></r><rPh><t>とうきょう</t></rPh></si>`, ""), Options{})
	want := []Table{{Sheet: "S", Rows: []Row{{Number: 3, Cells: []string{"R&D\n東京", "TRUE", Uncalculated, "", "a<b", "2"},
		Numeric: []bool{false, false, false, false, false, true}}}}}
	if err != nil || !reflect.DeepEqual(tables, want) {
		t.Errorf("%+v, %v", tables, err)
	}
}

func TestMergedCellsCountInEachRow(t *testing.T) {
	rows := `<row><c><v>1</v></c><c><v>7</v></c></row><row><c><v>2</v></c></row><row><c><v>3</v></c></row><mergeCell ref="B1:B2"/>`
	tables, err := Read(xlsx(t, rows, "", ""), Options{})
	if err != nil || tables[0].Rows[1].Cell(1) != "7" || tables[0].Rows[2].Cell(1) != "" {
		t.Errorf("%+v, %v", tables, err)
	}
}
