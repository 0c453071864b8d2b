package syntax

import (
	"fmt"
	"iter"
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/conclave-voice/conclave/api/v1"
)

// Position is a place in a file. The zero value is no place.
type Position struct {
	File string
	Line int
}

// Problem returns an error or a warning at the position.
func (p Position) Problem(format string, args ...any) v1.ConfigurationProblem {
	return v1.ConfigurationProblem{File: p.File, Line: p.Line, Message: fmt.Sprintf(format, args...)}
}

// Node is a mapping, a list or a scalar. Aliases and merge keys are resolved.
type Node struct {
	Position
	yaml *yaml.Node
}

// Scalar returns a node for a text from another format, such as a cell.
func Scalar(at Position, text string) Node {
	return Node{at, &yaml.Node{Kind: yaml.ScalarNode, Value: text}}
}

func (n Node) child(y *yaml.Node, line int) Node {
	if y.Kind == yaml.AliasNode {
		y = y.Alias
	}
	return Node{Position{n.File, line}, y}
}

func (n Node) IsMapping() bool { return n.yaml.Kind == yaml.MappingNode }
func (n Node) IsList() bool    { return n.yaml.Kind == yaml.SequenceNode }

// IsNull reports whether a key has no value.
func (n Node) IsNull() bool { return n.yaml.Tag == "!!null" }

// Text returns a scalar as it was written.
func (n Node) Text() string { return n.yaml.Value }

// Items yields the items of a list.
func (n Node) Items() iter.Seq[Node] {
	return func(yield func(Node) bool) {
		for _, item := range n.yaml.Content {
			if !n.IsList() || !yield(n.child(item, item.Line)) {
				return
			}
		}
	}
}

// Pair is a key of a mapping, and its value. The value has the line of the key.
type Pair struct {
	Key   string
	Value Node
}

// Pairs returns those of a mapping. Its own keys win over those that << merges into it.
func (n Node) Pairs() []Pair {
	var own, merged []Pair
	for i := 0; n.IsMapping() && i < len(n.yaml.Content); i += 2 {
		key := n.yaml.Content[i]
		value := n.child(n.yaml.Content[i+1], key.Line)
		if key.Tag != "!!merge" || !value.IsMapping() && !value.IsList() {
			own = append(own, Pair{n.child(key, key.Line).Text(), value})
			continue
		}
		merged = append(merged, value.Pairs()...)
		for source := range value.Items() {
			merged = append(merged, source.Pairs()...)
		}
	}
	if merged == nil {
		return own
	}
	seen := map[string]bool{}
	return slices.DeleteFunc(append(own, merged...), func(p Pair) bool {
		repeated := seen[p.Key]
		seen[p.Key] = true
		return repeated
	})
}

// Reference is a value that stands elsewhere: {env: NAME} or {file: PATH}. One of its fields is set.
type Reference struct {
	Variable string
	// Path has slashes. It is joined to the folder of the document, unless it is absolute.
	Path string
}

func (r Reference) String() string {
	if r.Variable != "" {
		return "the environment variable " + r.Variable
	}
	return "the file " + r.Path
}

// Reference returns the reference that a node is, if it has that form.
func (n Node) Reference() (r Reference, is bool) {
	if !n.IsMapping() || len(n.yaml.Content) != 2 {
		return r, false
	}
	switch key, name := n.yaml.Content[0].Value, n.child(n.yaml.Content[1], n.Line).Text(); {
	case key == "env":
		r.Variable = name
	case key == "file" && path.IsAbs(name):
		r.Path = name
	case key == "file" && name != "":
		r.Path = path.Join(path.Dir(n.File), strings.ReplaceAll(name, `\`, "/"))
	}
	return r, r != Reference{}
}

// AddReferences adds those at and below a node to a set.
func (n Node) AddReferences(set map[Reference]bool) {
	if r, is := n.Reference(); is {
		set[r] = true
	}
	for _, y := range n.yaml.Content {
		n.child(y, y.Line).AddReferences(set)
	}
}
