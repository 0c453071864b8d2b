package spreadsheet

import (
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/bounded"
)

// readWithinBounds reads a file, and each of its cells as a number and as a date.
func readWithinBounds(t *testing.T, file []byte) {
	var tables []Table
	bounded.Check(t, bounded.Work{Bytes: 64<<20 + 500*uint64(len(file)), Time: 10 * time.Second}, func() {
		tables, _ = Read(file, Options{Encoding: "windows-1252", Limits: smallLimits})
		for _, table := range tables {
			numbers, dates := NumbersOf(table, 0, 1), DatesOf(table, "", 0, 1)
			for _, row := range table.Rows {
				for at := range row.Cells {
					if n, err := numbers.Read(row.Cell(at), row.IsNumeric(at)); err == nil {
						_, _, _ = n.Amount()
					}
					_, _ = dates.Read(row.Cell(at))
				}
			}
		}
	})
	cells := 0
	for _, table := range tables {
		for _, row := range table.Rows {
			cells += len(row.Cells)
			if n := len(row.Cells); n == 0 || n > smallLimits.Columns || row.Cells[n-1] == "" {
				t.Fatalf("row %+v", row)
			}
		}
		if len(table.Rows) > smallLimits.Rows || cells > smallLimits.Cells {
			t.Fatalf("%d rows and %d cells", len(table.Rows), cells)
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, file := range []string{"a,b\n\"1,200\",03/02/2027 10:00\n", "sep=;\r\n(1.234,5 €);\"x\r\ny\"\r\n", "\xff\xfea\x00\t\x00", "a|\xe4",
		strings.Repeat(",", 200_000), strings.Repeat("a,;\t|\n", 5000)} {
		f.Add([]byte(file))
	}
	f.Add(xlsx(f, "<row><c><v>1</v></c></row>", "", ""))
	f.Fuzz(readWithinBounds)
}

// FuzzWorkbook varies the XML, which mutations of an archive hardly reach.
func FuzzWorkbook(f *testing.F) {
	f.Add(`<row r="1"><c r="B1" s="1"><v>46421.5</v></c><c t="s"><v>0</v></c></row><row><c t="inlineStr"><is><t>a&amp;</t></is></c></row>
		<mergeCell ref="B1:B2"/>`, `<si><r><t><![CDATA[x]]></t></r><rPh><t>y</t></rPh></si>`,
		`<numFmts><numFmt numFmtId="164" formatCode="d/m/y h:mm"/></numFmts><cellXfs><xf/><xf numFmtId="164"/></cellXfs>`)
	f.Add(strings.Repeat(`<row><c r="XFD1"><v>1</v></c></row>`, 100), strings.Repeat("<si>", 1000), "<a b='>")
	f.Fuzz(func(t *testing.T, rows, shared, styles string) { readWithinBounds(t, xlsx(t, rows, shared, styles)) })
}
