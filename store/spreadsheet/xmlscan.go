package spreadsheet

import (
	"bufio"
	"bytes"
	"errors"
	"html"
	"io"
	"strings"
)

// xmlScanner walks over the tags of a workbook's part in constant memory. Package encoding/xml bounds neither the size of a tag nor
// the depth of elements, and is too slow to refuse a large sheet within a second.
type xmlScanner struct {
	tokens *bufio.Scanner
	name   []byte // of the current tag, without its namespace; an end tag's begins with "/"
	attrs  []byte
	empty  bool // the tag closes itself
	depth  int  // of open elements
	buffer []byte
	failed error
}

func newXMLScanner(r io.Reader) *xmlScanner {
	tokens := bufio.NewScanner(r)
	tokens.Buffer(nil, 4*maxRowText) // entities are longer than their characters
	tokens.Split(splitXML)
	return &xmlScanner{tokens: tokens}
}

const cdataStart, cdataEnd = "<![CDATA[", "]]>"

// splitXML splits into tags, comments, CDATA sections, and the texts between them.
func splitXML(data []byte, atEOF bool) (n int, token []byte, err error) {
	through := func(end string) int {
		if at := bytes.Index(data, []byte(end)); at >= 0 {
			return at + len(end)
		}
		return 0
	}
	switch {
	case len(data) == 0:
	case data[0] != '<':
		if n = max(bytes.IndexByte(data, '<'), 0); n == 0 && atEOF {
			n = len(data)
		}
	case len(data) > 1 && data[1] != '!':
		n = tagLength(data)
	case bytes.HasPrefix(data, []byte(cdataStart)):
		n = through(cdataEnd)
	case bytes.HasPrefix(data, []byte("<!--")):
		n = through("-->")
	}
	switch {
	case n > 0:
		return n, data[:n], nil
	case atEOF && len(data) > 0:
		return 0, nil, io.ErrUnexpectedEOF
	}
	return 0, nil, nil
}

// tagLength returns the length of the tag at the start of data, or 0 if it is incomplete.
func tagLength(data []byte) int {
	var quote byte
	for i, c := range data {
		switch {
		case c == quote:
			quote = 0
		case quote != 0:
		case c == '"' || c == '\'':
			quote = c
		case c == '>':
			return i + 1
		}
	}
	return 0
}

// next moves to the next tag, and reports whether there is one.
func (s *xmlScanner) next() bool {
	for s.failed == nil && s.tokens.Scan() {
		if s.enter(s.tokens.Bytes()) {
			return true
		}
	}
	return false
}

// enter makes a token the current tag, if it is a tag.
func (s *xmlScanner) enter(token []byte) bool {
	if len(token) < 3 || token[0] != '<' || token[1] == '!' || token[1] == '?' {
		return false
	}
	tag := token[1 : len(token)-1]
	s.name, s.empty = s.name[:0], tag[len(tag)-1] == '/'
	switch {
	case s.empty:
		tag = tag[:len(tag)-1]
	case tag[0] == '/':
		s.name, tag = append(s.name, '/'), tag[1:]
		s.depth--
	default:
		s.depth++
	}
	start, end := 0, 0
	for ; end < len(tag) && tag[end] > ' '; end++ {
		if tag[end] == ':' {
			start = end + 1
		}
	}
	s.name, s.attrs = append(s.name, tag[start:end]...), tag[end:]
	return true
}

func (s *xmlScanner) is(name string) bool { return string(s.name) == name }

// rawAttr returns an attribute of the current tag, whatever its namespace. It is valid until the scanner moves.
func (s *xmlScanner) rawAttr(name string) []byte {
	for rest := s.attrs; ; {
		key, after, found := bytes.Cut(rest, []byte("="))
		if after = bytes.TrimSpace(after); !found || len(after) == 0 {
			return nil
		}
		var value []byte
		value, rest, _ = bytes.Cut(after[1:], after[:1])
		if string(bytes.TrimSpace(key[bytes.IndexByte(key, ':')+1:])) == name {
			return value
		}
	}
}

func (s *xmlScanner) attr(name string) string { return html.UnescapeString(string(s.rawAttr(name))) }

// appendText appends the text of the current element to the scanner's buffer, and moves to the tag after the text.
func (s *xmlScanner) appendText() {
	for open := !s.empty; open && s.failed == nil && s.tokens.Scan(); {
		switch token := s.tokens.Bytes(); {
		case bytes.HasPrefix(token, []byte(cdataStart)):
			s.buffer = append(s.buffer, token[len(cdataStart):len(token)-len(cdataEnd)]...)
		case token[0] == '<':
			open = !s.enter(token)
		case bytes.IndexByte(token, '&') >= 0:
			s.buffer = append(s.buffer, html.UnescapeString(string(token))...)
		default:
			s.buffer = append(s.buffer, token...)
		}
		if len(s.buffer) > maxRowText {
			s.failed = bufio.ErrTooLong
		}
	}
}

// text returns the text of the current element.
func (s *xmlScanner) text() string {
	s.buffer = s.buffer[:0]
	s.appendText()
	return strings.ToValidUTF8(string(s.buffer), "\uFFFD")
}

// richText joins the runs of the current string element, without the phonetic hints (ECMA-376 Part 1, 18.4).
func (s *xmlScanner) richText() string {
	s.buffer = s.buffer[:0]
	phonetic := false
	for open, depth := !s.empty, s.depth; open && s.next() && s.depth >= depth; {
		switch {
		case s.is("rPh"), s.is("/rPh"):
			phonetic = s.is("rPh") && !s.empty
		case s.is("t") && !phonetic:
			s.appendText()
		}
	}
	return strings.ToValidUTF8(string(s.buffer), "\uFFFD")
}

// err returns the reason why next has returned false, or nil at the end of a complete document.
func (s *xmlScanner) err() error {
	switch err := errors.Join(s.failed, s.tokens.Err()); {
	case errors.Is(err, bufio.ErrTooLong):
		return overLimit("a cell has more than %d KiB; shorten it", maxRowText>>10)
	case err == nil && s.depth != 0:
		return io.ErrUnexpectedEOF
	default:
		return err
	}
}
