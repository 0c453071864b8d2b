package meeting

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"testing"
)

// captures returns the first group of each match.
func captures(pattern string, text []byte) (found []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllSubmatch(text, -1) {
		found = append(found, string(m[1]))
	}
	return found
}

// catalogue returns the sorted placeholders of each text.
func catalogue(name string) map[string][]string {
	texts := map[string][]string{}
	for _, m := range regexp.MustCompile(`(?m)^  '([^']+)': '(.+)',$`).FindAllSubmatch(File("lang/"+name).Text, -1) {
		texts[string(m[1])] = slices.Sorted(slices.Values(captures(`\{(\w*)\}`, m[2])))
	}
	return texts
}

func TestCataloguesAgree(t *testing.T) {
	english := catalogue("en.js")
	names, _ := fs.Glob(files, "assets/lang/*.js")
	if len(names) < 3 || len(english) < 100 {
		t.Fatalf("found %v, and %d English texts", names, len(english))
	}
	pluralForm := regexp.MustCompile(`\.(zero|two|few|many)$`) // which English lacks
	for _, name := range names {
		texts := catalogue(path.Base(name))
		for key, want := range english {
			if got, found := texts[key]; !found || !slices.Equal(got, want) {
				t.Errorf("%s: %s is missing, or has other placeholders than %v", name, key, want)
			}
		}
		for key := range texts {
			if _, found := english[pluralForm.ReplaceAllString(key, "")]; !found {
				t.Errorf("%s: English has no %s", name, key)
			}
		}
	}
}

// tsc checks the keys in scripts.
func TestKeysHaveTexts(t *testing.T) {
	english := catalogue("en.js")
	for _, source := range []struct{ file, pattern, prefix string }{
		{"assets/index.html", `data-(?:text|label)="([^"]+)"`, ""},
		{"authorize.go", `refusal = "([^"]+)"`, "refusal."},
		{"../../callflow/browser/refusal.go", `refusalCode = "([^"]+)"`, "refusal."},
	} {
		text, err := os.ReadFile(source.file)
		keys := captures(source.pattern, text)
		if len(keys) == 0 {
			t.Errorf("no keys in %s: %v", source.file, err)
		}
		for _, key := range keys {
			if _, found := english[source.prefix+key]; !found {
				t.Errorf("%s: no text for %s", source.file, key)
			}
		}
	}
}
