package shape

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"
)

// maxFlow is the length up to which a list of texts stands on one line. A longer one has a line for each item, which suits a diff.
const maxFlow = 60

// Write returns the YAML of a value in normal form.
func (s *Shape) Write(value any) *yaml.Node {
	switch s.Type {
	case List:
		list := &yaml.Node{Kind: yaml.SequenceNode}
		for _, item := range value.([]any) {
			list.Content = append(list.Content, s.Element.Write(item))
		}
		if s.Element.Type == Text && len(s.Format(value)) <= maxFlow {
			list.Style = yaml.FlowStyle
		}
		return list
	case Map, Object:
		mapping := NewMapping()
		s.each(value, func(key string, of *Shape, value any) { Put(mapping, key, of.Write(value)) })
		return mapping
	case Text, Time:
		return WriteText(value.(string))
	}
	return &yaml.Node{Kind: yaml.ScalarNode, Value: s.Format(value)}
}

// each visits the entries of a map, or the members that an object has.
func (s *Shape) each(value any, visit func(key string, of *Shape, value any)) {
	values := value.(map[string]any)
	for _, m := range s.Members {
		if member, has := values[m.Name]; has {
			visit(m.Key, m.Shape, member)
		}
	}
	if s.Type == Map {
		for _, key := range slices.Sorted(maps.Keys(values)) {
			visit(key, s.Element, values[key])
		}
	}
}

// Format returns a value on one line, for people to read.
func (s *Shape) Format(value any) string {
	var parts []string
	switch v := value.(type) {
	case nil:
		return ""
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	case []any:
		for _, item := range v {
			parts = append(parts, s.Element.Format(item))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case map[string]any:
		s.each(v, func(key string, of *Shape, value any) { parts = append(parts, key+": "+of.Format(value)) })
		return "{" + strings.Join(parts, ", ") + "}"
	}
	return fmt.Sprint(value)
}

// ambiguous matches texts that other readers of YAML may take for numbers, times or booleans.
var ambiguous = regexp.MustCompile(`^(?i:[-+.0-9:_]*|y|n|yes|no|on|off|<<|=)$`)

// WriteText returns the YAML of a text.
func WriteText(text string) *yaml.Node {
	n := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: text}
	if ambiguous.MatchString(text) {
		n.Style = yaml.DoubleQuotedStyle
	}
	return n
}

// NewMapping returns an empty mapping.
func NewMapping() *yaml.Node { return &yaml.Node{Kind: yaml.MappingNode} }

// Put appends a key to a mapping.
func Put(mapping *yaml.Node, key string, value *yaml.Node) {
	mapping.Content = append(mapping.Content, WriteText(key), value)
}
