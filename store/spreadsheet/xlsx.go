package spreadsheet

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"path"
	"regexp"
	"strconv"
	"strings"
)

// book is a workbook (ECMA-376) that is being read.
type book struct {
	budget    *budget
	parts     map[string]*zip.File // by path in lower case
	sheets    []sheetEntry
	since1904 bool
	shared    []string       // the texts that cells refer to
	formats   []numberFormat // by the index of a cell's style
}

type sheetEntry struct {
	name, part string
	hidden     bool
}

func readWorkbook(file []byte, wanted string, limits *budget) (tables []Table, err error) {
	b := &book{budget: limits, parts: map[string]*zip.File{}}
	if err := b.open(file); errors.Is(err, ErrLimit) {
		return nil, err
	} else if err != nil {
		return nil, fmt.Errorf("the workbook cannot be read: %w; save it again as xlsx or CSV", err)
	}
	var names []string
	for _, sheet := range b.sheets {
		names = append(names, strconv.Quote(sheet.name))
		if wanted == "" && !sheet.hidden || wanted != "" && strings.EqualFold(strings.TrimSpace(sheet.name), strings.TrimSpace(wanted)) {
			w := worksheet{book: b, table: Table{Sheet: sheet.name}}
			if err := b.scan(sheet.part, w.tag); err != nil {
				return nil, fmt.Errorf("sheet %q: %w", sheet.name, err)
			}
			tables = append(tables, w.table)
		}
	}
	if len(tables) == 0 {
		return nil, fmt.Errorf("the workbook has no sheet %q; it has %s", wanted, strings.Join(names, ", "))
	}
	return tables, nil
}

// open reads all but the sheets.
func (b *book) open(file []byte) error {
	if bytes.Count(file, []byte("PK\x01\x02")) > maxParts { // package zip allocates for each entry of the directory
		return overLimit("the workbook has more than %d parts; copy the table to a new one", maxParts)
	}
	archive, err := zip.NewReader(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		return err
	}
	for _, f := range archive.File {
		b.parts[strings.ToLower(strings.ReplaceAll(f.Name, `\`, "/"))] = f
	}
	_, root, err := b.relations("")
	if err != nil {
		return err
	}
	main := root["officeDocument"]
	byID, byType, err := b.relations(main)
	if err != nil {
		return err
	}
	if err := b.readSheetList(main, byID); err != nil {
		return err
	}
	if err := b.readStyles(byType["styles"]); err != nil {
		return err
	}
	return b.readSharedStrings(byType["sharedStrings"])
}

// scan calls visit for each tag of a part.
func (b *book) scan(part string, visit func(*xmlScanner) error) error {
	f := b.parts[strings.ToLower(part)]
	if f == nil {
		return fmt.Errorf("its part %.100q is missing", part)
	}
	if err := b.budget.unpack(f.UncompressedSize64); err != nil {
		return err
	}
	r, err := f.Open()
	if err != nil {
		return err
	}
	defer r.Close()
	s := newXMLScanner(r)
	for s.next() {
		if err := visit(s); err != nil {
			return err
		}
	}
	return s.err()
}

// relations returns the paths of the parts that a part refers to.
func (b *book) relations(part string) (byID, byType map[string]string, err error) {
	byID, byType = map[string]string{}, map[string]string{}
	dir, name := path.Split(part)
	n := 0
	return byID, byType, b.scan(dir+"_rels/"+name+".rels", func(s *xmlScanner) error {
		if !s.is("Relationship") {
			return nil
		}
		n++
		if n > maxParts {
			return overLimit("the workbook has more than %d parts; copy the table to a new one", maxParts)
		}
		target, absolute := strings.CutPrefix(s.attr("Target"), "/")
		if !absolute {
			target = path.Join(dir, target)
		}
		if b.parts[strings.ToLower(target)] != nil {
			byID[s.attr("Id")], byType[path.Base(s.attr("Type"))] = target, target
		}
		return nil
	})
}

func (b *book) readSheetList(part string, partsByID map[string]string) error {
	err := b.scan(part, func(s *xmlScanner) error {
		switch {
		case s.is("workbookPr") && s.rawAttr("date1904") != nil:
			b.since1904, _ = strconv.ParseBool(s.attr("date1904"))
		case s.is("sheet") && len(b.sheets) == maxSheets:
			return overLimit("the workbook has more than %d sheets; copy the table to a new one", maxSheets)
		case s.is("sheet"):
			hidden := strings.HasSuffix(strings.ToLower(s.attr("state")), "hidden")
			b.sheets = append(b.sheets, sheetEntry{fmt.Sprintf("%.100s", s.attr("name")), partsByID[s.attr("id")], hidden})
		}
		return nil
	})
	if err == nil && len(b.sheets) == 0 {
		return errors.New("it has no sheets")
	}
	return err
}

func (b *book) readStyles(part string) error {
	if part == "" {
		return nil
	}
	custom, section := map[string]numberFormat{}, ""
	return b.scan(part, func(s *xmlScanner) error {
		switch {
		case len(custom) > maxStyles || len(b.formats) > maxStyles:
			return overLimit("the workbook has more than %d styles; save it as CSV", maxStyles)
		case s.depth == 2 && !s.empty && !bytes.HasPrefix(s.name, []byte("/")):
			section = string(s.name)
		case section == "numFmts" && s.is("numFmt"):
			custom[s.attr("numFmtId")] = parseNumberFormat(s.attr("formatCode"))
		case section == "cellXfs" && s.is("xf"):
			format, found := custom[s.attr("numFmtId")]
			if !found {
				format = builtInFormat(s.attr("numFmtId"))
			}
			b.formats = append(b.formats, format)
		}
		return nil
	})
}

func (b *book) readSharedStrings(part string) error {
	if part == "" {
		return nil
	}
	return b.scan(part, func(s *xmlScanner) error {
		if !s.is("si") {
			return nil
		}
		if len(b.shared) >= b.budget.Cells {
			return overLimit("there are more than %d cells with text; remove columns and sheets, or import the file in parts", b.budget.Cells)
		}
		b.shared = append(b.shared, cellText(s.richText()))
		return nil
	})
}

// escapedChar is how workbooks store control characters (ECMA-376 Part 1, 22.9.2.19).
var escapedChar = regexp.MustCompile(`_x00[0-9A-Fa-f]{2}_`)

func cellText(stored string) string {
	if strings.Contains(stored, "_x00") {
		stored = escapedChar.ReplaceAllStringFunc(stored, func(escape string) string {
			char, _ := strconv.ParseUint(escape[2:6], 16, 8)
			return string(rune(char))
		})
	}
	return tidy(stored)
}
