package portal

import (
	"cmp"
	"io/fs"
	"regexp"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/web/langtest"
)

func TestAllTextsAreTranslated(t *testing.T) {
	english := langtest.English(t)
	for _, key := range append(keysInPages(t), keysInTables()...) {
		if key != "" {
			english[key] = cmp.Or(english[key], key)
		}
	}
	for _, language := range []string{"de", "es"} {
		langtest.Translates(t, english, "assets/lang/"+language+"/*.js")
	}
}

func keysInPages(t *testing.T) (keys []string) {
	use := regexp.MustCompile(`\b(?:t|rich)\(\s*'((?:[^'\\\n]|\\.)*)'|` + langtest.InHTML)
	err := fs.WalkDir(files, "assets", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := files.ReadFile(name)
		for _, m := range use.FindAllStringSubmatch(string(text), -1) {
			keys = append(keys, m[1]+m[2])
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return keys
}

// keysInTables returns the labels that the pages get from the node, escaped as in a catalogue.
func keysInTables() (keys []string) {
	add := func(text string) { keys = append(keys, strings.ReplaceAll(text, "'", `\'`)) }
	for _, table := range fields.All() {
		for _, f := range table.Fields {
			add(f.Control.Label)
			add(f.Control.Hint)
			for _, choice := range f.Control.Choices {
				add(choice[1])
			}
		}
	}
	for _, a := range store.KeyActions() {
		add(a.Label)
	}
	for _, c := range store.FeatureCodes {
		add(c.Label)
	}
	return keys
}
