package program

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The commands that operators are told to use exist, with their flags.
func TestCommandsForOperatorsExist(t *testing.T) {
	root := rootCommand()
	commands := regexp.MustCompile("(?m)(?:^|[`\"]|[.:;] |-- )conclave ([^`\"#;|,\n]*)")
	for file, least := range map[string]int{"../../docs/operator/operations.md": 15, "../../deploy/prometheus/alerts.yml": 5} {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		found := 0
		for _, match := range commands.FindAllStringSubmatch(string(text), -1) {
			words := strings.Fields(match[1])
			command, rest, err := root.Find(words)
			if err != nil || command == root {
				t.Errorf("%s: conclave %s: there is no such command", file, match[1])
				continue
			}
			found++
			if command.HasSubCommands() {
				t.Errorf("%s: conclave %s: %s does nothing by itself", file, match[1], command.CommandPath())
			}
			for _, word := range rest {
				if name, isFlag := strings.CutPrefix(word, "--"); isFlag && command.Flags().Lookup(name) == nil {
					t.Errorf("%s: conclave %s: there is no --%s", file, match[1], name)
				}
			}
		}
		if found < least {
			t.Errorf("%s: only %d commands were found", file, found)
		}
	}
}

// Every command and flag in the manual's shell examples exists.
func TestCommandsInExamplesExist(t *testing.T) {
	root := rootCommand()
	pages, err := filepath.Glob("../../docs/*/*.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range []string{"README.md", "docs/tutorial.md", "deploy/kubernetes/README.md", "deploy/terraform/README.md"} {
		pages = append(pages, "../../"+page)
	}
	quoted := regexp.MustCompile(`'[^']*'`)
	found := 0
	for _, page := range pages {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		joined := strings.ReplaceAll(string(text), "\\\n", " ")
		for _, match := range regexp.MustCompile(`(?m)^ *conclave ([^#|>\n]*)`).FindAllStringSubmatch(joined, -1) {
			// Flags in quotes or after "--" belong to another command.
			line, _, _ := strings.Cut(quoted.ReplaceAllString(match[1], "TEXT"), " -- ")
			command, rest, err := root.Find(strings.Fields(line))
			if err != nil || command.HasSubCommands() {
				t.Errorf("%s: conclave %s: there is no such command", page, line)
				continue
			}
			found++
			for _, word := range rest {
				word, _, _ = strings.Cut(word, "=")
				if name, isFlag := strings.CutPrefix(word, "--"); isFlag && command.Flag(name) == nil {
					t.Errorf("%s: conclave %s: there is no --%s", page, line, name)
				}
			}
		}
	}
	if found < 100 {
		t.Errorf("only %d commands were found", found)
	}
}
