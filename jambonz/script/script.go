package script

import (
	"cmp"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/conclave-voice/conclave/jambonz/verb"
)

// First is the hook that a call begins with.
const First = "/"

// Script is a parsed script file.
type Script struct {
	Variables map[string]string `yaml:"variables"`
	Hooks     map[string][]step `yaml:"hooks"`
}

// step is a verb with its conditions.
type step struct {
	line       int
	when, not  condition
	properties map[string]any
}

func (s *step) UnmarshalYAML(node *yaml.Node) error {
	var conditions struct {
		If     condition `yaml:"if"`
		Unless condition `yaml:"unless"`
	}
	if err := errors.Join(node.Decode(&s.properties), node.Decode(&conditions)); err != nil {
		return Problem{Line: node.Line, Message: "write a verb such as {verb: say, text: Hello, if: {digits: 1}}"}
	}
	delete(s.properties, "if")
	delete(s.properties, "unless")
	s.line, s.when, s.not = node.Line, conditions.If, conditions.Unless
	return nil
}

// Read parses and validates a script. variables override those in the file.
func Read(text string, variables map[string]string) (*Script, error) {
	var document yaml.Node
	if err := yaml.NewDecoder(strings.NewReader(text)).Decode(&document); err != nil {
		return nil, unreadable(err)
	}
	var expanded size
	if err := expanded.add(&document, 0); err != nil {
		p := ProblemOf(err)
		p.Line = cmp.Or(p.Line, expanded.line)
		return nil, p
	}
	s := &Script{}
	file := yaml.NewDecoder(strings.NewReader(text)) // yaml.Node.Decode cannot reject unknown fields
	file.KnownFields(true)
	if err := file.Decode(s); err != nil {
		return nil, unreadable(err)
	}
	if len(s.Hooks[First]) == 0 {
		return nil, fmt.Errorf("the script has no initial verbs; write them under hooks, at %s", First)
	}
	for name, value := range variables {
		if s.Has(name) {
			s.Variables[name] = value
		}
	}
	return s, nil
}

// Has reports whether the script has a variable.
func (s *Script) Has(name string) bool {
	_, has := s.Variables[name]
	return has
}

// Knows returns an error for a variable that the script lacks.
func (s *Script) Knows(variables map[string]string) error {
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		if !s.Has(name) {
			return fmt.Errorf("the script has no variable %q; it has %q", name, slices.Sorted(maps.Keys(s.Variables)))
		}
	}
	return nil
}

// Facts are the call properties that a script can use.
var Facts = []string{"call_sid", "from", "to", "caller_name", "direction", "digits", "reason", "dial_call_status", "dequeue_result",
	"queue_result", "queue_time", "queue_size", "queue_position", "queue_place", "refer_status", "duration"}

// check returns the size of a step's verb in bytes, or 0 if it is unreachable.
func (s *Script) check(step step, f *filler) (size int, err error) {
	when, wrong := step.when.holds(f, time.Time{})
	not, wrongToo := step.not.holds(f, time.Time{})
	text, err := json.Marshal(f.fill(step.properties))
	var v verb.Verb
	if err := cmp.Or(f.exceeded(), errors.Join(wrong, wrongToo, err, f.unknown)); err != nil {
		return 0, err
	}
	if !when && s.decides(step.when) || not && s.decides(step.not) {
		return 0, nil
	}
	if err := v.UnmarshalJSON(text); err != nil {
		return 0, err
	}
	if verb.RefuseSpeech([]verb.Verb{v}) != nil {
		return 0, fmt.Errorf("%s: a script cannot use speech input; that needs an application with a URL", v.Name)
	}
	if len(v.Ignored) > 0 {
		return 0, fmt.Errorf("%s has no property %s", v.Name, strings.Join(v.Ignored, ", "))
	}
	for name, value := range step.properties {
		if path, _ := value.(string); strings.HasSuffix(name, "Hook") && strings.HasPrefix(path, "/") && !strings.Contains(path, "${") &&
			s.Hooks[path] == nil {
			return 0, fmt.Errorf("%s: there is no hook %s", name, path)
		}
	}
	return len(text), nil
}

// decides reports whether a condition is the same for all calls.
func (s *Script) decides(c condition) bool {
	return len(c) > 0 && !slices.ContainsFunc(slices.Collect(maps.Keys(c)), func(name string) bool { return !s.Has(name) })
}

// Answer returns the verbs of a hook as JSON.
func (s *Script) Answer(hook string, facts map[string]string, now time.Time) ([]byte, error) {
	steps, has := s.Hooks[hook]
	if !has {
		return nil, fmt.Errorf("the script has no hook %.64q", hook)
	}
	verbs, f := []any{}, s.filler(facts)
	for _, step := range steps {
		when, wrong := step.when.holds(f, now)
		not, wrongToo := step.not.holds(f, now)
		if when && (!not || len(step.not) == 0) {
			verbs = append(verbs, f.fill(step.properties))
		}
		if err := cmp.Or(f.exceeded(), errors.Join(wrong, wrongToo)); err != nil {
			return nil, fmt.Errorf("the script, line %d: %w", step.line, err)
		}
	}
	return json.Marshal(verbs)
}

// filler substitutes values for ${name}. It runs after parsing, so that callers' input stays text.
type filler struct {
	variables, facts map[string]string
	unknown          error // the first undefined name
	bytes            int   // total size of the requested values
}

func (s *Script) filler(facts map[string]string) *filler {
	return &filler{variables: s.Variables, facts: facts}
}

var placeholder = regexp.MustCompile(`\$\{[^}]*\}`)

// exceeded returns an error once the values are too large. From then on all of them are empty.
func (f *filler) exceeded() error {
	if f.bytes > maxExpanded {
		return errExpanded
	}
	return nil
}

func (f *filler) value(name string) string {
	value := f.lookUp(name)
	f.bytes += len(value)
	if f.exceeded() != nil {
		return ""
	}
	return value
}

func (f *filler) lookUp(name string) string {
	if value, is := f.variables[name]; is {
		return value
	}
	if !slices.Contains(Facts, name) && f.unknown == nil {
		f.unknown = fmt.Errorf("%q is neither a variable nor one of %s", name, strings.Join(Facts, ", "))
	}
	return f.facts[name]
}

func (f *filler) text(text string) string {
	return placeholder.ReplaceAllStringFunc(text, func(found string) string { return f.value(found[2 : len(found)-1]) })
}

func (f *filler) fill(value any) any {
	switch v := value.(type) {
	case string:
		return f.text(v)
	case []any:
		list := make([]any, len(v))
		for i := range v {
			list[i] = f.fill(v[i])
		}
		return list
	case map[string]any:
		object := map[string]any{}
		for name := range v {
			object[name] = f.fill(v[name])
		}
		return object
	}
	return value
}

//go:embed examples/*.yaml
var examples embed.FS

// Examples returns the ready-made scripts by name.
func Examples() map[string]string {
	all := map[string]string{}
	files, _ := examples.ReadDir("examples") // they are embedded
	for _, file := range files {
		text, _ := examples.ReadFile("examples/" + file.Name())
		all[strings.TrimSuffix(file.Name(), ".yaml")] = string(text)
	}
	return all
}
