package cli

import (
	"bytes"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
)

// In a workbook every cell is the text that it was, whatever it looks like.
func TestWorkbookHasTextAlone(t *testing.T) {
	var out bytes.Buffer
	if err := writeWorkbook(&out, strings.NewReader("id,room_name,caller,amount\n1,=1+2,+4989123456,-1.50\n007,\"a\nb & <c>\",1e5,\n"), 3); err != nil {
		t.Fatal(err)
	}
	book, err := excelize.OpenReader(&out)
	if err != nil {
		t.Fatal(err)
	}
	defer book.Close()
	for cell, want := range map[string]string{"B1": "room_name", "A2": "1", "B2": "=1+2", "C2": "+4989123456", "D2": "-1.50", "A3": "007", "B3": "a\nb & <c>", "C3": "1e5"} {
		got, err := book.GetCellValue("Sheet1", cell)
		kind, kindErr := book.GetCellType("Sheet1", cell)
		formula, formulaErr := book.GetCellFormula("Sheet1", cell)
		if err != nil || kindErr != nil || formulaErr != nil || got != want || kind != excelize.CellTypeInlineString || formula != "" {
			t.Errorf("%s is %q of type %v with the formula %q, want %q; %v, %v, %v", cell, got, kind, formula, want, err, kindErr, formulaErr)
		}
	}
}

func TestWorkbookIsNotCut(t *testing.T) {
	var out bytes.Buffer
	err := writeWorkbook(&out, strings.NewReader("id\n1\n2\n"), 2)
	if err == nil || !strings.Contains(err.Error(), "more than the 1 records") || out.Len() > 0 {
		t.Errorf("%v, %d octets", err, out.Len())
	}
}
