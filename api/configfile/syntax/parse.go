package syntax

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/conclave-voice/conclave/api/v1"
)

// Limits bound all documents of a request together, with their aliases expanded.
type Limits struct{ Bytes, Values int }

// A SIP user takes about 150 bytes and 8 values. A parsed value takes about 400 bytes of memory.
var (
	OperatorLimits = Limits{Bytes: 32 << 20, Values: 2_000_000}
	CustomerLimits = Limits{Bytes: 4 << 20, Values: 250_000}
)

// MaxDepth bounds the nesting of lists and mappings. The deepest setting has 8 levels.
const MaxDepth = 32

// Parser reads the documents of one request.
type Parser struct {
	Limits Limits
	// Errors has those of all files so far.
	Errors []v1.ConfigurationProblem

	written, expanded Limits
}

// Parse returns the documents of a file. It returns none after an error that leaves their meaning open.
func (p *Parser) Parse(name string, content []byte) (documents []Node) {
	text, ok := p.decode(name, content)
	if !ok {
		return nil
	}
	for decoder := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var root yaml.Node
		if err := decoder.Decode(&root); errors.Is(err, io.EOF) {
			return documents
		} else if err != nil {
			p.Errors = append(p.Errors, unreadable(name, text, err))
			return nil
		}
		for _, top := range root.Content {
			if !p.check(name, top, 0) {
				return nil
			}
			documents = append(documents, Node{Position{name, top.Line}, top})
		}
	}
}

func (p *Parser) fail(at Position, format string, args ...any) {
	p.Errors = append(p.Errors, at.Problem(format, args...))
}

// decode returns a file in UTF-8, unless it is too large to be parsed.
func (p *Parser) decode(name string, content []byte) (text []byte, ok bool) {
	p.written.Bytes += len(content)
	if !p.within(p.written, Position{File: name}) {
		return nil, false
	}
	text, _, _ = transform.Bytes(unicode.BOMOverride(transform.Nop), content) // it replaces what it cannot decode
	line := 0
	for one := range bytes.Lines(text) {
		line++
		if !utf8.Valid(one) || bytes.ContainsRune(one, 0) {
			p.fail(Position{name, line}, "the file's encoding is not UTF-8; save it as UTF-8")
			return nil, false
		}
	}
	// Each value follows one of these marks, so their count bounds the parser's memory before it runs.
	for _, mark := range []string{":", ",", "[", "{", "?", "- ", "-\t", "-\n", "-\r"} {
		p.written.Values += bytes.Count(text, []byte(mark))
	}
	return text, p.within(p.written, Position{File: name})
}

func (p *Parser) within(used Limits, at Position) bool {
	const fix = "divide the configuration, and apply one part at a time"
	switch {
	case used.Bytes > p.Limits.Bytes:
		p.fail(at, "the YAML exceeds the limit of %d MiB, which includes what aliases repeat; %s", p.Limits.Bytes>>20, fix)
	case used.Values > p.Limits.Values:
		p.fail(at, "the YAML exceeds the limit of %d values, which includes what aliases repeat; %s", p.Limits.Values, fix)
	default:
		return true
	}
	return false
}

var tooDeep = fmt.Sprintf("lists, mappings and aliases are nested deeper than the limit of %d; check the brackets", MaxDepth)

// check measures a value with all below it, and reports whether it is within the limits.
func (p *Parser) check(name string, y *yaml.Node, depth int) bool {
	at := Position{name, y.Line}
	p.expanded.Bytes += len(y.Value)
	p.expanded.Values++
	switch {
	case depth > MaxDepth:
		p.fail(at, "%s", tooDeep)
		return false
	case !p.within(p.expanded, at):
		return false
	case y.Kind == yaml.AliasNode:
		return p.check(name, y.Alias, depth+1)
	case strings.HasPrefix(y.Tag, "!") && !strings.HasPrefix(y.Tag, "!!"):
		p.fail(at, "YAML tags are not supported; put a text that begins with ! in quotes, or write {env: NAME} or {file: PATH}")
	case y.Kind == yaml.MappingNode:
		p.expanded.Values -= len(y.Content) / 2 // keys are no values
		p.checkKeys(name, y)
	}
	return !slices.ContainsFunc(y.Content, func(child *yaml.Node) bool { return !p.check(name, child, depth+1) })
}

func (p *Parser) checkKeys(name string, mapping *yaml.Node) {
	lines := map[string]int{}
	for pair := range slices.Chunk(mapping.Content, 2) {
		key := pair[0]
		if first, repeated := lines[key.Value]; repeated {
			p.fail(Position{name, key.Line}, "the key %.64q is already in line %d; leave one out, or begin a new item with -", key.Value, first)
		}
		lines[key.Value] = key.Line
	}
}

// unreadable explains an error of the YAML library.
func unreadable(name string, text []byte, err error) v1.ConfigurationProblem {
	at, cause := Position{File: name}, strings.TrimPrefix(err.Error(), "yaml: ")
	if load, is := errors.AsType[*yaml.LoadError](err); is {
		at.Line, cause = load.Mark.Line, load.Message
		if begin := load.ContextMark.Line; begin > 0 && begin != at.Line { // as for a bracket that is never closed
			cause += fmt.Sprintf(", %s that begins in line %d", load.ContextMsg, begin)
		}
	}
	line := lineOf(text, at.Line)
	switch indent := line[:len(line)-len(strings.TrimLeft(line, " \t\u00a0"))]; {
	case strings.Contains(cause, "depth"):
		return at.Problem("%s", tooDeep)
	case strings.Contains(indent, "\t"):
		return at.Problem("the line is indented with a tab, which YAML does not allow; indent with spaces")
	case bytes.Contains(text, []byte("\n\u00a0")), bytes.Contains(text, []byte(":\u00a0")), strings.Contains(indent, "\u00a0"):
		return at.Problem("this line or an earlier one has a no-break space, as after copying from a web page; write plain spaces")
	case strings.Contains(cause, "anchor"), strings.Contains(err.Error(), "alias"):
		return at.Problem(`a value that begins with * is an alias in YAML, and this one has no anchor; put it in quotes, as in "*8"`)
	}
	return at.Problem("invalid YAML: %.300s; check the indentation, and put texts with special characters in quotes", cause)
}

func lineOf(text []byte, number int) string {
	for line := range bytes.Lines(text) {
		number--
		if number == 0 {
			return string(line)
		}
	}
	return ""
}
