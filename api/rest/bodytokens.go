package rest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/conclave-voice/conclave/api/internal/problem"
)

// checkTokens looks through valid JSON for faults that Go's decoder accepts: duplicate names, of which the last would count, and
// characters that cannot be stored.
func checkTokens(text []byte) error {
	r := &tokenReader{all: text, rest: text}
	return r.value(r.next(), 0)
}

// tokenReader splits valid JSON. json.Decoder.Token takes longer than decoding and validating the whole body.
type tokenReader struct{ all, rest []byte }

// next returns a token as it is written.
func (r *tokenReader) next() []byte {
	text, end := bytes.TrimLeft(r.rest, " \t\r\n,:"), 1
	switch text[0] {
	case '{', '}', '[', ']':
	case '"':
		for ; text[end] != '"'; end++ {
			if text[end] == '\\' {
				end++
			}
		}
		end++
	default:
		if end = bytes.IndexAny(text, " \t\r\n,]}"); end < 0 {
			end = len(text)
		}
	}
	r.rest = text[end:]
	return text[:end]
}

// value reads the value that begins with a token.
func (r *tokenReader) value(token []byte, depth int) error {
	switch token[0] {
	case '"':
		return r.checkText(unquoted(token))
	case '{', '[':
		return r.elements(token[0] == '{', depth)
	case 't', 'f', 'n':
		return nil
	}
	if _, err := strconv.ParseFloat(string(token), 64); err != nil {
		return fmt.Errorf("the number %s is too large", problem.Excerpt(string(token)))
	}
	return nil
}

// elements reads the rest of an object or an array.
func (r *tokenReader) elements(named bool, depth int) error {
	if depth == maxDepth {
		return fmt.Errorf("objects and arrays are nested more than %d deep", maxDepth)
	}
	seen := map[string]bool{}
	for token := r.next(); token[0] != '}' && token[0] != ']'; token = r.next() {
		if named {
			if err := r.checkName(unquoted(token), seen); err != nil {
				return err
			}
			token = r.next()
		}
		if err := r.value(token, depth+1); err != nil {
			return err
		}
	}
	return nil
}

func unquoted(token []byte) string {
	if bytes.IndexByte(token, '\\') < 0 {
		return string(token[1 : len(token)-1])
	}
	var text string
	_ = json.Unmarshal(token, &text) // it is valid
	return text
}

func (r *tokenReader) checkName(name string, seen map[string]bool) error {
	key := folded(name)
	if seen[key] {
		return fmt.Errorf("the name %q appears twice in one object; remove one", problem.Excerpt(name))
	}
	seen[key] = true
	return r.checkText(name)
}

// checkText refuses characters that databases cannot store unchanged.
func (r *tokenReader) checkText(word string) error {
	if strings.ContainsRune(word, 0) {
		return fmt.Errorf("%q contains a NUL character; remove it", problem.Excerpt(word))
	}
	if strings.ContainsRune(word, utf8.RuneError) && !bytes.ContainsRune(r.all, utf8.RuneError) &&
		!bytes.Contains(bytes.ToLower(r.all), []byte(`\ufffd`)) {
		return fmt.Errorf(`%q contains an unpaired surrogate, such as \udcfc; decode the text before you send it`, problem.Excerpt(word))
	}
	return nil
}

// folded is the same for all names that Go reads into one field, whatever their case.
func folded(name string) string {
	return strings.Map(func(char rune) rune {
		for {
			next := unicode.SimpleFold(char)
			if next <= char {
				return next
			}
			char = next
		}
	}, name)
}
