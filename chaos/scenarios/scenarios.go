package scenarios

import (
	"cmp"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/chaos/scenario"
)

//go:embed *.yaml
var files embed.FS

// aliases are the names of scenarios that are part of another one.
var aliases = map[string]string{
	"audio-cut-for-newcomers":       "audio-cut",
	"audio-cut-to-home":             "audio-cut",
	"database-cut-here":             "database-gone",
	"database-in-doubt":             "database-trouble",
	"database-refuses":              "database-trouble",
	"database-slow":                 "database-trouble",
	"disk-full":                     "disk-trouble",
	"disk-read-only":                "disk-trouble",
	"disk-slow":                     "disk-trouble",
	"disorder":                      "bad-link",
	"firewall-forgets-the-database": "firewall-forgets",
	"focus-dies-without-database":   "power-cut-in-an-outage",
	"focus-frozen":                  "three-sites-freeze",
	"focus-of-three-sites-dies":     "three-sites-kill",
	"listener-moved":                "two-nodes-one-after-the-other",
	"node-deaf":                     "nodes-parted",
	"office-in-a-gossip-cut":        "gossip-cut",
	"one-way-from-home":             "one-way-cut",
	"one-way-to-home":               "one-way-cut",
	"power-cut":                     "power-cut-in-an-outage",
	"together-again":                "short-cut",
}

// Aliases returns the other names of a scenario.
func Aliases(name string) (all []string) {
	for alias, of := range aliases {
		if of == name {
			all = append(all, alias)
		}
	}
	slices.Sort(all)
	return all
}

// All are the scenarios, by name.
func All() (all []scenario.Scenario, err error) {
	entries, err := fs.ReadDir(files, ".")
	if err != nil {
		return nil, fmt.Errorf("list the scenarios: %w", err)
	}
	for _, e := range entries {
		s, err := read(e.Name())
		if err != nil {
			return nil, err
		}
		all = append(all, s)
	}
	return all, nil
}

func read(file string) (scenario.Scenario, error) {
	text, err := files.ReadFile(file)
	if err != nil {
		return scenario.Scenario{}, err
	}
	return scenario.Parse(file, text)
}

// Find is the scenario of a name or, where the name is a path or ends with .yaml or .yml, that of a
// file.
func Find(name string) (scenario.Scenario, error) {
	if strings.ContainsRune(name, os.PathSeparator) || strings.HasSuffix(name, scenario.Extension) || strings.HasSuffix(name, ".yml") {
		return scenario.Load(name)
	}
	s, err := read(cmp.Or(aliases[name], name) + scenario.Extension)
	s.Name = name // its report is where a script expects it
	if errors.Is(err, fs.ErrNotExist) {
		return s, fmt.Errorf("there is no scenario %q: conclave chaos list names them; a file of your own is given by its path, such as ./%s%s", name, name, scenario.Extension)
	}
	return s, err
}
