package prompt

import (
	"bufio"
	"embed"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"sync"
)

// TextsName is the file in a language's folder that has the texts of its prompts.
const TextsName = "prompts.tsv"

//go:embed en/prompts.tsv de/prompts.tsv es/prompts.tsv
var written embed.FS

// menu has the sentences of the spoken key menu: a line for each action of store.KeyActions, and a column for each language.
//
//go:embed menu.tsv
var menu string

// menuTexts returns one language's column of menu.
func menuTexts(lang string) (list []Text) {
	heading, lines, _ := strings.Cut(menu, "\n")
	column := slices.Index(strings.Split(heading, "\t"), lang)
	for line := range strings.Lines(lines) {
		if cells := strings.Split(strings.TrimSpace(line), "\t"); column > 0 && column < len(cells) && cells[column] != "" {
			list = append(list, Text{ID(cells[0]), cells[column]})
		}
	}
	return list
}

// Text is the wording of a prompt.
type Text struct {
	ID   ID
	Text string
}

// builtInTexts returns the embedded texts by language.
var builtInTexts = sync.OnceValue(func() map[string][]Text {
	all := map[string][]Text{}
	names, _ := fs.Glob(written, "*/"+TextsName)
	for _, name := range names {
		lang := strings.TrimSuffix(name, "/"+TextsName)
		f, err := written.Open(name)
		if err == nil {
			all[lang], err = ReadTexts(f)
		}
		if err != nil {
			panic(fmt.Sprintf("built-in texts %s: %v", name, err)) // a test reads them
		}
		all[lang] = append(all[lang], menuTexts(lang)...)
	}
	return all
})

// Texts returns the built-in texts of a language such as "de", or nil.
func Texts(lang string) []Text { return builtInTexts()[strings.ToLower(lang)] }

// Written returns the languages with built-in texts, sorted.
func Written() []string { return slices.Sorted(maps.Keys(builtInTexts())) }

// ReadTexts reads lines of id, tab and text. It skips empty lines and those that begin with #.
func ReadTexts(r io.Reader) ([]Text, error) {
	var list []Text
	seen := map[ID]bool{}
	scanner := bufio.NewScanner(r)
	for n := 1; scanner.Scan(); n++ {
		line := strings.TrimRight(strings.TrimPrefix(scanner.Text(), "\ufeff"), " \t\r")
		if line == "" || line[0] == '#' {
			continue
		}
		id, text, ok := strings.Cut(line, "\t")
		id, text = strings.TrimSpace(id), strings.TrimSpace(text)
		switch {
		case !ok || id == "" || text == "":
			return nil, fmt.Errorf("line %d: %q: write the name of the prompt, a tab, and its text", n, line)
		case seen[ID(id)]:
			return nil, fmt.Errorf("line %d: %s is there twice: remove one", n, id)
		}
		seen[ID(id)] = true
		list = append(list, Text{ID(id), text})
	}
	return list, scanner.Err()
}

// isWritten reports whether any language has a built-in text for id.
func isWritten(id ID) bool {
	for _, texts := range builtInTexts() {
		if slices.ContainsFunc(texts, func(t Text) bool { return t.ID == id }) {
			return true
		}
	}
	return false
}
