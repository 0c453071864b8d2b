package settings

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/hashicorp/go-hclog"
	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v4"

	"github.com/conclave-voice/conclave/internal/nearest"
)

// Read fills the flags that the command line does not give from the environment
// (lookup, such as os.LookupEnv) and then from a file; no file if its name is empty.
// The error joins one for each thing that is wrong.
func Read(f *pflag.FlagSet, file string, lookup func(string) (string, bool)) error {
	var problems []error
	var names []string
	f.VisitAll(func(flag *pflag.Flag) {
		names = append(names, flag.Name)
		variable := Variable(flag.Name)
		value, ok := lookup(variable)
		if former, renamed := formerNames[flag.Name]; renamed && !ok {
			variable = Variable(former)
			value, ok = lookup(variable)
		}
		switch {
		case flag.Changed:
			problems = append(problems, check("--"+flag.Name, flag.Value.String(), flag))
		case ok:
			problems = append(problems, set(f, flag, variable, value))
		}
	})
	if file != "" {
		problems = append(problems, readFile(f, file, names)...)
	}
	return errors.Join(problems...)
}

// Variable is the environment variable of a key: CONCLAVE_MAX_CALLS for max-calls.
func Variable(name string) string {
	return "CONCLAVE_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
}

// set gives a key a value from elsewhere than the command line.
func set(f *pflag.FlagSet, flag *pflag.Flag, where, value string) error {
	if err := check(where, value, flag); err != nil {
		return err
	}
	if err := f.Set(flag.Name, value); err != nil {
		return unusable(where, value, flag)
	}
	return nil
}

// octal matches an ambiguous number such as 0100, which may mean 64 or 100.
var octal = regexp.MustCompile(`^[+-]?0[0-9_]+$`)

// check refuses values that have the key's type, but are probably mistakes.
func check(where, value string, flag *pflag.Flag) error {
	if flag.Value.Type() == "int" && octal.MatchString(value) {
		return fmt.Errorf("%s: %q: write it without the leading 0, which would make it an octal number", where, value)
	}
	if flag.Name == "log-level" && flag.Value.Type() == "string" && value != "" && hclog.LevelFromString(value) == hclog.NoLevel {
		return fmt.Errorf("%s: %q: write trace, debug, info, warn or error", where, value)
	}
	return nil
}

// unusable returns the error for a value of the wrong type.
func unusable(where, value string, flag *pflag.Flag) error {
	kinds := map[string]string{"int": "a whole number, such as 500", "duration": "a duration with its unit, such as 5s, 2m or 1h",
		"bool": "true or false"}
	_, usage := pflag.UnquoteUsage(flag)
	return fmt.Errorf("%s: %q: write %s (%s)", where, value, kinds[flag.Value.Type()], usage)
}

// maxFile bounds what a wrong file can cost.
const maxFile = 1 << 20

func readFile(f *pflag.FlagSet, name string, names []string) (problems []error) {
	lines, err := parseFile(name)
	if err != nil {
		return []error{fmt.Errorf("--config %s: %w", name, err)}
	}
	if lines == nil {
		return nil
	}
	seen := map[string]bool{}
	for i := 0; i+1 < len(lines.Content); i += 2 {
		k, v := lines.Content[i], lines.Content[i+1]
		where := fmt.Sprintf("%s, line %d: %s", name, k.Line, k.Value)
		key := string(currentName(f, k.Value))
		switch flag := f.Lookup(key); {
		case flag == nil:
			problems = append(problems, fmt.Errorf("%s: there is no such key%s", where, similar(k.Value, names)))
		case seen[key]:
			problems = append(problems, fmt.Errorf("%s: it is there twice; remove one", where))
		case v.Kind != yaml.ScalarNode:
			problems = append(problems, fmt.Errorf("%s: write one value, not a list or a section", where))
		case flag.Changed: // by the command line or the environment
		default:
			problems = append(problems, set(f, flag, where, v.Value))
		}
		seen[key] = true
	}
	return problems
}

// parseFile returns a file's keys and values, or nil if it has none.
func parseFile(name string) (*yaml.Node, error) {
	text, err := readText(name)
	if err != nil {
		return nil, err
	}
	documents := yaml.NewDecoder(bytes.NewReader(text))
	var root, more yaml.Node
	if err := documents.Decode(&root); errors.Is(err, io.EOF) {
		return nil, nil
	} else if err != nil && bytes.ContainsRune(text, '\u00A0') {
		return nil, fmt.Errorf("it is not YAML: %w; it has no-break spaces, as copied text often does: replace them with ordinary spaces", err)
	} else if err != nil {
		return nil, fmt.Errorf("it is not YAML: %w", err)
	}
	if err := documents.Decode(&more); err == nil && !empty(more) {
		return nil, fmt.Errorf("line %d: a second document begins, which would be ignored; write all keys into one, without --- between them",
			more.Content[0].Line)
	} else if err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("it is not YAML: %w", err)
	}
	if empty(root) {
		return nil, nil
	}
	if root.Content[0].Kind != yaml.MappingNode {
		return nil, errors.New("write lines such as site: munich")
	}
	return root.Content[0], nil
}

func empty(document yaml.Node) bool {
	return len(document.Content) == 0 || document.Content[0].Tag == "!!null"
}

// readText reads a file in an encoding that the YAML parser accepts, including UTF-16 with a byte-order mark.
func readText(name string) ([]byte, error) {
	in, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	text, err := io.ReadAll(io.LimitReader(in, maxFile+1))
	if err != nil {
		return nil, err
	}
	if len(text) > maxFile {
		return nil, fmt.Errorf("it is larger than %d MiB: is it the wrong file?", maxFile>>20)
	}
	if bytes.HasPrefix(text, []byte{0xFF, 0xFE}) || bytes.HasPrefix(text, []byte{0xFE, 0xFF}) {
		return text, nil
	}
	for i, line := range bytes.Split(text, []byte("\n")) {
		if !utf8.Valid(line) {
			return nil, fmt.Errorf("line %d: %q is not in UTF-8; save the file in that encoding", i+1, bytes.ToValidUTF8(bytes.TrimSpace(line), []byte("�")))
		}
	}
	return text, nil
}

// similar suggests the key that was meant.
func similar(name string, names []string) string {
	best := nearest.Name(name, names)
	if best == "" {
		return "; the keys are in docs/operator/configuration.md and in conclave run --help"
	}
	return fmt.Sprintf("; did you mean %s?", best)
}
