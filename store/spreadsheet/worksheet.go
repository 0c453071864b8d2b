package spreadsheet

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// worksheet collects the rows of one sheet from its tags (ECMA-376 Part 1, 18.3).
type worksheet struct {
	book   *book
	table  Table
	row    Row // the current one; its slices are reused
	rows   int // seen so far, with the empty ones
	column int // of the next cell, unless that names its own
}

func (w *worksheet) tag(s *xmlScanner) error {
	switch {
	case s.is("row"):
		w.rows++
		number := w.row.Number + 1
		if stated, err := strconv.Atoi(string(s.rawAttr("r"))); err == nil && stated > 0 {
			number = stated
		}
		if max(w.rows, number) > maxRowNumber {
			return tooLong()
		}
		w.row, w.column = Row{Number: number, Cells: w.row.Cells[:0], Numeric: w.row.Numeric[:0], Since1904: w.book.since1904}, 0
	case s.is("c"):
		return w.cell(s)
	case s.is("/row"):
		return w.table.add(w.row, w.book.budget)
	case s.is("mergeCell"):
		return w.fillDown(s.attr("ref"))
	}
	return nil
}

// fillDown gives the value of merged cells such as B2:B9 to each of their rows. The file has it in the first alone.
func (w *worksheet) fillDown(cells string) error {
	from, to, _ := strings.Cut(cells, ":")
	at, rows := columnOf([]byte(from)), w.table.Rows
	rowOf := func(reference string) int { return atoi(strings.TrimLeftFunc(reference, unicode.IsLetter)) }
	top, found := slices.BinarySearchFunc(rows, rowOf(from), func(r Row, number int) int { return cmp.Compare(r.Number, number) })
	if !found || rows[top].Lines(at) == "" {
		return nil
	}
	for i, last := top+1, rowOf(to); i < len(rows) && rows[i].Number <= last; i++ {
		added := max(at+1-len(rows[i].Cells), 1)
		rows[i].set(at, rows[top].Cells[at], rows[top].Numeric[at])
		if err := w.book.budget.keepCells(added, len(rows[i].Cells[at])); err != nil {
			return err
		}
	}
	return nil
}

func (r *Row) set(at int, text string, numeric bool) {
	for len(r.Cells) <= at {
		r.Cells, r.Numeric = append(r.Cells, ""), append(r.Numeric, false)
	}
	r.Cells[at], r.Numeric[at] = text, numeric
}

func (w *worksheet) cell(s *xmlScanner) error {
	at := w.column
	if stated := columnOf(s.rawAttr("r")); stated >= 0 {
		at = stated
	}
	w.column = at + 1
	if s.empty {
		return nil
	}
	text, numeric, err := w.book.value(s)
	switch {
	case err != nil:
		return fmt.Errorf("row %d: %w", w.row.Number, err)
	case text == "":
		return nil
	case at >= w.book.budget.Columns:
		return w.book.budget.tooWide(w.row.Number)
	}
	w.row.set(at, text, numeric)
	return nil
}

// columnOf returns the column of a reference such as AB12, from 0 on; -1 if it has none.
func columnOf(reference []byte) int {
	n := 0
	for _, c := range reference[:min(len(reference), 4)] {
		if c |= 0x20; c >= 'a' && c <= 'z' {
			n = n*26 + int(c-'a') + 1
		}
	}
	return n - 1
}

// value reads the current cell element.
func (b *book) value(s *xmlScanner) (text string, numeric bool, err error) {
	kind, format := string(s.rawAttr("t")), numberFormat{}
	if style := s.rawAttr("s"); style != nil {
		if i, err := strconv.Atoi(string(style)); err == nil && i >= 0 && i < len(b.formats) {
			format = b.formats[i]
		}
	}
	formula := false
	for depth := s.depth; s.next() && s.depth >= depth; {
		switch {
		case s.is("v"):
			text = s.text()
		case s.is("is"):
			text = s.richText()
		case s.is("f"):
			formula = true
		}
	}
	switch {
	case text == "" && formula && kind != "str":
		return Uncalculated, false, nil
	case text == "":
		return "", false, nil
	case kind == "s":
		i, err := strconv.Atoi(tidy(text))
		if err != nil || i < 0 || i >= len(b.shared) {
			return "", false, fmt.Errorf("the text %.20q of a cell is missing; save the workbook again", text)
		}
		return b.shared[i], false, nil
	case kind == "b" && text == "0":
		return "FALSE", false, nil
	case kind == "b" && text == "1":
		return "TRUE", false, nil
	case kind == "" || kind == "n":
		text, numeric = format.show(tidy(text), b.since1904)
		return text, numeric, nil
	}
	return cellText(text), false, nil
}

// Uncalculated stands for a formula that was saved without its result. Like #N/A, it must not pass for an empty cell.
const Uncalculated = "#FORMULA!"
