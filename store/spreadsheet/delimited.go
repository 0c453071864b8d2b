package spreadsheet

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// headLines is how many lines are searched for separators. The headings are among them.
const headLines = 200

// readDelimited reads CSV and its relatives. Only a failure with the likeliest separator refuses the file.
func readDelimited(text string, b *budget) ([]Table, error) {
	text = strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\r", "\n")
	if strings.Count(text, "\n") > maxRowNumber {
		return nil, tooLong()
	}
	separators := likelySeparators(text)
	if said, _, found := strings.Cut(text, "\n"); found && len(said) == len("sep=;") && strings.HasPrefix(said, "sep=") {
		text, separators = text[len(said):], []rune(said[4:]) // keep the line break, to preserve row numbers
	}
	var tables []Table
	for i, separator := range separators {
		t, err := delimitedTable(text, separator, b)
		if err == nil {
			tables = append(tables, t)
		} else if i == 0 {
			return nil, err
		}
	}
	return tables, nil
}

// likelySeparators returns the separators in the first lines, the one in most lines first.
func likelySeparators(text string) []rune {
	all, lines, seen := []rune(",;\t|"), map[rune]int{}, 0
	for line := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '\n' }) {
		for _, separator := range all {
			if strings.ContainsRune(line, separator) {
				lines[separator]++
			}
		}
		seen++
		if seen == headLines {
			break
		}
	}
	slices.SortStableFunc(all, func(a, b rune) int { return cmp.Compare(lines[b], lines[a]) })
	return all[:max(len(lines), 1)]
}

func delimitedTable(text string, separator rune, b *budget) (t Table, err error) {
	t.Separator = separator
	in := &window{text: text}
	records := csv.NewReader(in)
	records.Comma, records.LazyQuotes, records.FieldsPerRecord, records.ReuseRecord = separator, true, -1, true
	for {
		start := len(text) - len(strings.TrimLeft(text[records.InputOffset():], "\n"))
		in.end = start + maxRowText
		cells, err := records.Read()
		switch {
		case errors.Is(err, io.EOF):
			return t, nil
		case errors.Is(err, ErrLimit):
			line := strings.Count(text[:start], "\n") + 1
			return t, overLimit("row %d has more than %d KiB; shorten it, or close its quotation mark", line, maxRowText>>10)
		case err != nil:
			return t, fmt.Errorf("the text is not a table: %w", err)
		}
		number, _ := records.FieldPos(0)
		if swallowsLines(text[start:records.InputOffset()], separator) {
			return t, fmt.Errorf("row %d has a quotation mark that is not closed; close or remove it", number)
		}
		for i, cell := range cells {
			cells[i] = tidy(cell)
		}
		if err := t.add(Row{Number: number, Cells: cells, Fields: len(cells)}, b); err != nil {
			return t, err
		}
	}
}

// swallowsLines reports whether a record runs over several lines only because of a stray quotation mark. Within one line such marks are
// tolerated.
func swallowsLines(record string, separator rune) bool {
	if !strings.Contains(strings.TrimSuffix(record, "\n"), "\n") {
		return false
	}
	quoted, before := false, separator
	for _, r := range record {
		if !quoted && before == '"' && r != '"' && r != separator && r != '\n' {
			return true
		}
		if r == '"' {
			quoted = !quoted
		}
		before = r
	}
	return quoted
}

// window reads a text up to a movable end. It bounds a record, which package csv does not.
type window struct {
	text    string
	at, end int
}

func (w *window) Read(p []byte) (int, error) {
	switch {
	case w.at == len(w.text):
		return 0, io.EOF
	case w.at >= w.end:
		return 0, ErrLimit
	}
	n := copy(p, w.text[w.at:min(w.end, len(w.text))])
	w.at += n
	return n, nil
}
