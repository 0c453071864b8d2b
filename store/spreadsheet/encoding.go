package spreadsheet

import (
	"bytes"
	"fmt"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
)

// textOf decodes a text file to UTF-8.
func textOf(file []byte, encoding string) (string, error) {
	order := unicode.LittleEndian
	switch {
	case bytes.HasPrefix(file, []byte{0xFF, 0xFE}), len(file) > 1 && file[0] != 0 && file[1] == 0:
	case bytes.HasPrefix(file, []byte{0xFE, 0xFF}), len(file) > 1 && file[0] == 0 && file[1] != 0:
		order = unicode.BigEndian
	case utf8.Valid(file):
		return strings.TrimPrefix(string(file), "\uFEFF"), nil
	default:
		return oldText(file, encoding)
	}
	text, _ := unicode.UTF16(order, unicode.UseBOM).NewDecoder().Bytes(file) // it decodes everything
	return string(text), nil
}

// western is the old encoding that is likeliest.
const western = "windows-1252"

// oldText decodes text in a legacy code page, which the file does not declare.
func oldText(file []byte, encoding string) (string, error) {
	if encoding == "" {
		line, word := firstInvalidWord(file)
		guess, _ := oldText(word, western)
		return "", fmt.Errorf("line %d is not in Unicode: if this is %q, say that the encoding is %s; "+
			"or save the file as xlsx or as CSV in UTF-8", line, guess, western)
	}
	page, err := htmlindex.Get(encoding)
	if err != nil {
		return "", fmt.Errorf("encoding %q: write a name such as %s", encoding, western)
	}
	text, err := page.NewDecoder().Bytes(file)
	if err != nil {
		return "", fmt.Errorf("the text is not in %s: %w", encoding, err)
	}
	return string(text), nil
}

// firstInvalidWord finds the first word that is not valid UTF-8.
func firstInvalidWord(file []byte) (line int, word []byte) {
	at := 0
	for at < len(file) {
		char, size := utf8.DecodeRune(file[at:])
		if char == utf8.RuneError && size == 1 {
			break
		}
		at += size
	}
	const ends = "\r\n\t,;|\""
	from := bytes.LastIndexAny(file[:at], ends) + 1
	to := len(file)
	if n := bytes.IndexAny(file[at:], ends); n >= 0 {
		to = at + n
	}
	return bytes.Count(file[:at], []byte("\n")) + 1, file[from:min(to, from+100)]
}
