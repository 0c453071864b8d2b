package document

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"
)

// maxFileSize bounds the cost of a wrong file, in bytes.
const maxFileSize = 1 << 20

// Load reads a file, and passes parse its path, for error messages, and its text.
func Load[T any](path string, parse func(string, []byte) (T, error)) (value T, err error) {
	f, err := os.Open(path)
	if err != nil {
		return value, err // it names the operation and the file
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, maxFileSize))
	if err != nil {
		return value, err
	}
	return parse(path, text)
}

// Read calls read with the text's root. what describes the expected content, for an empty text. The error joins all problems.
func Read(path string, text []byte, what string, read func(*Reader, *yaml.Node)) error {
	var root yaml.Node
	if err := yaml.Unmarshal(text, &root); err != nil {
		return fmt.Errorf("%s: it is not YAML: %w", path, err)
	}
	if len(root.Content) == 0 {
		return fmt.Errorf("%s: it is empty: write %s", path, what)
	}
	r := &Reader{file: path}
	read(r, root.Content[0])
	return errors.Join(r.problems...)
}

// Reader reads YAML nodes and collects their errors.
type Reader struct {
	file     string
	problems []error
}

// Fail notes a problem at a node.
func (r *Reader) Fail(at *yaml.Node, err error) {
	if err != nil {
		r.problems = append(r.problems, fmt.Errorf("%s, line %d: %w", r.file, at.Line, err))
	}
}

// Failed reports whether there has been an error.
func (r *Reader) Failed() bool { return len(r.problems) > 0 }

// Pairs calls do for each key of a section in order. A key that is there twice is refused.
func (r *Reader) Pairs(n *yaml.Node, example string, do func(key, value *yaml.Node)) {
	if n.Kind != yaml.MappingNode {
		r.Fail(n, fmt.Errorf("here belong names with values: write lines such as %s", example))
		return
	}
	seen := map[string]bool{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key := n.Content[i]
		if seen[key.Value] {
			r.Fail(key, fmt.Errorf("%s is there twice: remove one", key.Value))
			continue
		}
		seen[key.Value] = true
		do(key, n.Content[i+1])
	}
}

// Keys reads a section whose keys are known.
func (r *Reader) Keys(n *yaml.Node, example string, known map[string]func(*yaml.Node)) {
	r.Pairs(n, example, func(key, value *yaml.Node) {
		read := known[key.Value]
		if read == nil {
			r.Fail(key, fmt.Errorf("there is no key %q here: there are %s", key.Value, strings.Join(slices.Sorted(maps.Keys(known)), ", ")))
			return
		}
		read(value)
	})
}

// List calls do for each item of a list; one value is a list of one.
func (r *Reader) List(n *yaml.Node, do func(*yaml.Node)) {
	switch n.Kind {
	case yaml.SequenceNode:
		for _, item := range n.Content {
			do(item)
		}
	default:
		do(n)
	}
}

// Scalar returns a function that parses one value with read.
func Scalar[T any](r *Reader, to *T, read func(string) (T, error)) func(*yaml.Node) {
	return func(n *yaml.Node) {
		if n.Kind != yaml.ScalarNode {
			r.Fail(n, errors.New("write one value here, not a list or a section"))
			return
		}
		value, err := read(n.Value)
		if _, bare := err.(*strconv.NumError); bare {
			err = fmt.Errorf("%q: write a number", n.Value)
		}
		r.Fail(n, err)
		*to = value
	}
}

// Words reads a list of words.
func Words(r *Reader, to *[]string) func(*yaml.Node) {
	return func(n *yaml.Node) {
		r.List(n, func(item *yaml.Node) {
			var word string
			Scalar(r, &word, Text)(item)
			*to = append(*to, word)
		})
	}
}

// Text accepts any non-empty string.
func Text(s string) (string, error) {
	if s = strings.TrimSpace(s); s == "" {
		return "", errors.New("there is nothing here: write a value, or remove the key")
	}
	return s, nil
}
