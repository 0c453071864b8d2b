package script

import (
	"fmt"

	"go.yaml.in/yaml/v4"

	"github.com/conclave-voice/conclave/jambonz/verb"
)

// Aliases and variables let a small file stand for a huge one, so a script is measured as it expands.
const (
	maxValues   = 50_000 // with aliases expanded
	maxDepth    = 32
	maxKeys     = 1000 // of one mapping; the YAML library compares each with each
	maxExpanded = 1 << 20
)

var errExpanded = fmt.Errorf("with its aliases and variables filled in, the script is larger than the limit of %d KiB", maxExpanded>>10)

func errHookSize(hook string) error {
	return fmt.Errorf("with its variables filled in, the hook %.64q is larger than the limit of %d KiB; split it with a redirect",
		hook, verb.MaxBytes>>10)
}

// size counts a document before it is decoded.
type size struct {
	values, bytes int
	line          int // the last one that was reached
}

// add counts a node with all below it, and stops at the first limit.
func (s *size) add(node *yaml.Node, depth int) error {
	s.values, s.bytes, s.line = s.values+1, s.bytes+len(node.Value), max(s.line, node.Line)
	switch {
	case s.values > maxValues:
		return fmt.Errorf("with its aliases filled in, the script has more than the limit of %d values", maxValues)
	case s.bytes > maxExpanded:
		return errExpanded
	case depth > maxDepth:
		return fmt.Errorf("lists, mappings and aliases are nested deeper than the limit of %d", maxDepth)
	case node.Kind == yaml.AliasNode:
		return s.add(node.Alias, depth+1)
	case node.Kind == yaml.MappingNode:
		if err := checkKeys(node); err != nil {
			return err
		}
	}
	for _, child := range node.Content {
		if err := s.add(child, depth+1); err != nil {
			return err
		}
	}
	return nil
}

// checkKeys finds a repeated key itself: the library would report each pair of them.
func checkKeys(mapping *yaml.Node) error {
	if len(mapping.Content) > 2*maxKeys {
		return fmt.Errorf("a mapping has more than the limit of %d keys", maxKeys)
	}
	lines := map[string]int{}
	for i := 0; i < len(mapping.Content); i += 2 {
		key := mapping.Content[i]
		if first, repeated := lines[key.Value]; repeated {
			message := fmt.Sprintf("the key %.64q is already in line %d; leave one of them out", key.Value, first)
			return Problem{Line: key.Line, Message: message}
		}
		lines[key.Value] = key.Line
	}
	return nil
}
