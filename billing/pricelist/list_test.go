package pricelist

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv/bounded"
)

// simple is a machine-written list.
const simple = `Destination,Prefix,Price,Increment,Effective date
Germany,49,0.0123,60/60,2027-01-01
Österreich mobil,43660,0.1,1/1,2027-02-13
`

func price(row int, name, prefix, perMinute string, first, next time.Duration, from time.Time) Price {
	return Price{Row: row, Name: name, Prefix: prefix, PerMinute: money.MustParse(perMinute), First: first, Next: next, From: from}
}

func day(month time.Month, day int) time.Time {
	return time.Date(2027, month, day, 0, 0, 0, 0, time.UTC)
}

// read requires a list without problems, and returns its prices without their rows.
func read(t *testing.T, file []byte, o Options) []Price {
	t.Helper()
	l, err := Read(file, o)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range l.Problems {
		t.Error(p)
	}
	for i := range l.Prices {
		l.Prices[i].Row = 0
	}
	return l.Prices
}

// One list gives the same prices, however it is saved and written.
func TestOneListInManyForms(t *testing.T) {
	want := []Price{price(0, "Germany", "49", "0.0123", time.Minute, time.Minute, day(time.January, 1)),
		price(0, "Österreich mobil", "43660", "0.1", time.Second, time.Second, day(time.February, 13))}
	slices.Reverse(want)
	semicolons := strings.NewReplacer(",", ";", ".", ",").Replace(simple)
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes([]byte(strings.ReplaceAll(simple, ",", "\t")))
	if err != nil {
		t.Fatal(err)
	}
	western, err := charmap.Windows1252.NewEncoder().Bytes([]byte(semicolons))
	if err != nil {
		t.Fatal(err)
	}
	for name, file := range map[string][]byte{
		"plain":             []byte(simple),
		"byte-order mark":   []byte("\uFEFF" + simple),
		"semicolons":        []byte(semicolons),
		"separator said":    []byte("sep=;\r\n" + semicolons),
		"UTF-16, tabs":      utf16,
		"Windows-1252":      western,
		"Windows lines":     []byte(strings.ReplaceAll(simple, "\n", "\r\n")),
		"Macintosh lines":   []byte(strings.ReplaceAll(simple, "\n", "\r")),
		"title, empty rows": []byte("Rates of Example Carrier\n\n,,,,\n" + strings.ReplaceAll(simple, "\n", "\n\n") + "\nPrices without VAT\n"),
		"capitals, units":   []byte(strings.Replace(simple, "Prefix,Price,", "DIAL CODE,New Rate (USD/min),", 1)),
		"plus, blanks":      []byte(strings.NewReplacer("49,0", "+49 ,$0", "43660", "0043 660").Replace(simple)),
		"days first":        []byte(strings.NewReplacer("2027-01-01", "01/01/2027", "2027-02-13", "13/02/2027").Replace(simple)),
		"months first":      []byte(strings.NewReplacer("2027-01-01", "1/1/27", "2027-02-13", "2/13/27").Replace(simple)),
		"German days":       []byte(strings.NewReplacer("2027-01-01", "01.01.2027", "2027-02-13", "13.2.27 00:00").Replace(simple)),
		"names of months":   []byte(strings.NewReplacer("2027-01-01", "1-Jan-2027", "2027-02-13", "13 Feb 2027").Replace(simple)),
		"wide digits":       []byte(strings.NewReplacer("49,0.0123", "４９,０.０１２３").Replace(simple)),
		"quoted":            []byte(strings.ReplaceAll(simple, "Germany", `"Germany"`)),
		"workbook":          workbook(t, false),
		"workbook of 1904":  workbook(t, true),
	} {
		t.Run(name, func(t *testing.T) {
			if got := read(t, file, Options{}); !reflect.DeepEqual(got, want) {
				t.Errorf("\n%+v, not\n%+v", got, want)
			}
		})
	}
}

// workbook returns the same list in number and date cells, after a sheet without prices.
func workbook(t testing.TB, since1904 bool) []byte {
	t.Helper()
	book := excelize.NewFile()
	defer book.Close()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(book.SetWorkbookProps(&excelize.WorkbookPropsOptions{Date1904: &since1904}))
	must(book.SetCellValue("Sheet1", "A1", "Dear customer"))
	_, err := book.NewSheet("Rates")
	must(err)
	for i, row := range [][]any{{"Price list"}, nil, {"Destination", "Codes", "Rate", "Billing", "Valid from"},
		{"Germany", 49, 0.0123, "60/60", day(time.January, 1)}, {"Österreich mobil", 43660, 0.1, "1/1", day(time.February, 13)}} {
		must(book.SetSheetRow("Rates", fmt.Sprint("A", i+1), &row))
	}
	var file bytes.Buffer
	must(book.Write(&file))
	return file.Bytes()
}

// Prefixes come as lists, as ranges, and separate from their country code.
func TestPrefixes(t *testing.T) {
	const full, one, noRange = "in full", "one prefix or several", "not a range"
	for cell, want := range map[string]string{
		"49151": "49151", "49151, 49152;49160": "49151 49152 49160", "49160-49162": "49160 49161 49162", "49160-62": "49160 49161 49162",
		"+49 (151)": "49151", "+49 (0)151": "49151", "49151.0": "49151", "1 / 1204": "1 1204", "49151\n49152": "49151 49152",
		"33, 353, 49": "33 353 49", "+61 38, +39": "6138 39", "49151, 43664": "49151 43664", "+49 160 - +49 161": "49160 49161",
		"61 38,39": full, "6138,39": full, "44 20, 1212": full, "49/30": full, "49, 151": full, "7 495, 712": full,
		"3,9": one, "+3,9": one, "1,7": one, "3,53": one, "49,1": one, "1;7": "1 7", "1, 7": "1 7", "33,49": "33 49", "1,1204": "1 1204",
		"4,915": one, "491,511": one, "49151 49152": one, "49.00": "without a point",
		"1-876": "1876", "+1 - 242": "1242", "1-809, 1-829": "1809 1829", "1-809, 829": full, "1-7": noRange, "1-876-879": "digits",
		"+44-7": noRange, "44-77": noRange, "1242-357": noRange, "4490-4510": noRange, "+49 151-2": noRange,
	} {
		got, err := prefixesIn(cell, "")
		if err == nil && strings.Join(slices.Collect(got.all), " ") != want || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, %v, want %s", cell, got, err, want)
		}
	}
	apart := "Country;Country Code;Area Code;Rate;Intervals\nItaly;39;02,06;0,01;1\nItaly;39;;0,02;1\n"
	var all []string
	for _, p := range read(t, []byte(apart), Options{}) {
		all = append(all, p.Name+" "+p.Prefix+" "+p.PerMinute.String())
	}
	if want := "[Italy 39 0.02 Italy 3902 0.01 Italy 3906 0.01]"; fmt.Sprint(all) != want {
		t.Errorf("%v, not %s", all, want)
	}
}

// Unreadable or ambiguous rows are reported with their number and a fix. The rest is read.
func TestProblems(t *testing.T) {
	for row, want := range map[string]string{
		"4.9151E+11,0.01,1/1,2027-01-01":  "format the column as text",
		"0151,0.01,1/1,2027-01-01":        "the country code first",
		"Berlin2,0.01,1/1,2027-01-01":     "write digits",
		"٤٩,٠٫٠١,1/1,2027-01-01":          "write digits",
		"49-12345,0.01,1/1,2027-01-01":    "not a range",
		"49151,,1/1,2027-01-01":           "no price",
		"49151,on request,1/1,2027-01-01": "not a price",
		"49151,-0.01,1/1,2027-01-01":      "cannot be below 0",
		`49151,"1,234",1/1,2027-01-01`:    "a decimal or a thousands separator",
		"49151,0.01,01-Jan,2027-01-01":    "turned them into a date",
		"49151,0.01,0/1,2027-01-01":       "not a billing interval",
		"49151,0.01,1/1,03/04/2027":       "may come first",
		"49151,0.01,1/1,soon":             "not a date",
		"49151,0,01,1/1,2027-01-01":       "quotation marks",
		"49151,#N/A,1/1,2027-01-01":       "formula",
	} {
		l, err := Read([]byte("Prefix,Price,Increments,Effective Date\n43,0.02,1/1,2027-01-01\n"+row+"\n"), Options{})
		if err != nil {
			t.Fatal(err)
		}
		if len(l.Problems) != 1 || l.Problems[0].Row != 3 || !strings.Contains(l.Problems[0].Why, want) || len(l.Prices) != 1 {
			t.Errorf("%s: %v, and %d prices", row, l.Problems, len(l.Prices))
		}
	}
}

// The error for an unreadable file gives the reason and a fix.
func TestRefusedFiles(t *testing.T) {
	for file, want := range map[string]string{
		"":                                         "empty",
		"PK\x03\x04 and nothing":                   "workbook cannot be read",
		"\xD0\xCF\x11\xE0 old":                     "save it as xlsx",
		"%PDF-1.7":                                 "PDF",
		"Dear customer,\nplease find attached":     "say which they are",
		"Prefix,Rate USD,Rate EUR\n49,1,2\n":       `"Rate USD" and "Rate EUR"`,
		"Prefix,Rate,Currency\n49,1,EUR\n":         "is in EUR",
		"Prefix,Rate (EUR)\n49,1\n":                "is in EUR",
		"All prices in €\nPrefix,Rate\n49,1\n":     "--unit",
		"Prefix,Rate\n49,1\nPrices are in cents\n": "--unit",
		"Prefix,Rate\n,per sec\n49,1\n":            "--unit",
		"Prefix,Rate (6 sec)\n49,1\n":              "--unit",
		"Prefix,Rate (cents),Setup\n49,1,2\n":      "does not say whether",
		"Prefix,Rate,Off-peak rate\n49,1,2\n":      "--ignore-column 3",
		"Prefix,Rate,Minimum charge\n49,1,2\n":     "--ignore-column 3",

		"Prefix,Rate\n" + strings.Repeat("4910000-4919999,1\n", 201): "more than 2000000 prefixes",
	} {
		if _, err := Read([]byte(file), Options{Currency: "USD"}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", file, err)
		}
	}
}

// Columns can be named, by heading or number, and then need no heading at all.
func TestNamedColumns(t *testing.T) {
	want := []Price{{Prefix: "49", PerMinute: money.MustParse("2")}}
	for file, columns := range map[string]map[Field]string{
		"Prefix,Rate USD,Rate EUR\n49,1,2\n": {PerMinute: "rate eur"},
		"49,Germany,2\n":                     {Prefix: "1", PerMinute: "3"},
	} {
		if got := read(t, []byte(file), Options{Columns: columns}); !reflect.DeepEqual(got, want) {
			t.Errorf("%q: %+v", file, got)
		}
	}
	if _, err := Read([]byte("49,1,2\n"), Options{Columns: map[Field]string{Prefix: "1", PerMinute: "3"}}); err == nil {
		t.Error("numbers without a heading are passed over")
	}
	if _, err := Read([]byte("Prefix,Rate\n49,1\n"), Options{Columns: map[Field]string{PerMinute: "Price"}}); err == nil || !strings.Contains(err.Error(), `"Price"`) {
		t.Errorf("a column that is not there: %v", err)
	}
}

// FuzzRead checks that work is bounded and prefixes are valid.
func FuzzRead(f *testing.F) {
	for _, file := range []string{simple, strings.ReplaceAll(simple, ",", ";"), "sep=\t\n\t", "Country Code|Area Code|Rate\n1|2-9|1e9\n",
		"Code,Rate (cents/sec),Status,From,Until,Origin\n49,1,blocked,1/2/27,13/2/27,\n49,2,,,,33\n",
		"Code,Rate\n" + strings.Repeat("4910000-4919999,1\n", 1000)} {
		f.Add([]byte(file))
	}
	f.Add(workbook(f, false))
	f.Fuzz(func(t *testing.T, file []byte) {
		l := &List{}
		bounded.Check(t, bounded.Work{Bytes: 64<<20 + 2000*uint64(len(file)), Time: 10 * time.Second}, func() {
			if read, err := Read(file, Options{MaxPrices: 50_000}); err == nil {
				l = read
			}
		})
		for i, p := range l.Prices {
			if p.Prefix == "" || len(p.Prefix) > maxPrefix || strings.Trim(p.Prefix, "0123456789") != "" || p.PerMinute < 0 {
				t.Errorf("%+v", p)
			}
			if i > 0 && l.Prices[i-1].Prefix == p.Prefix && !l.Prices[i-1].From.Before(p.From) {
				t.Errorf("%+v after %+v", p, l.Prices[i-1])
			}
		}
	})
}
