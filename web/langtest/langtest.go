package langtest

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

// InHTML is the pattern of the keys that language.js fills in.
const InHTML = `data-(?:text|label)="([^"]+)"`

var (
	entry       = regexp.MustCompile(`(?m)^  '((?:[^'\\]|\\.)+)':\s+'(.+)',$`)
	placeholder = regexp.MustCompile(`\{\w*\}`)
	pluralForm  = regexp.MustCompile(`\.(zero|two|few|many)$`) // which English lacks
)

// English returns the English texts by their keys.
func English(t *testing.T) map[string]string {
	t.Helper()
	return catalogue(t, "assets/lang/en.js")
}

// CataloguesAgree checks that all languages have the same keys and placeholders.
func CataloguesAgree(t *testing.T) {
	t.Helper()
	english := English(t)
	files, _ := filepath.Glob("assets/lang/*.js") // fails only for a malformed pattern
	if len(files) < 3 {
		t.Fatalf("found only the catalogues %v", files)
	}
	for _, file := range files {
		Translates(t, english, file)
	}
}

// Translates checks that the files that match a pattern together have the keys and placeholders of the English texts.
func Translates(t *testing.T, english map[string]string, pattern string) {
	t.Helper()
	files, _ := filepath.Glob(pattern) // without any, all texts are missing
	texts := map[string]string{}
	for _, file := range files {
		for key, text := range catalogue(t, file) {
			if _, found := english[pluralForm.ReplaceAllString(key, "")]; !found || texts[key] != "" {
				t.Errorf("%s: %q is unused or repeated", file, key)
			}
			texts[key] = text
		}
	}
	for key, want := range english {
		if got, found := texts[key]; !found || !slices.Equal(placeholders(got), placeholders(want)) {
			t.Errorf("%s: %q is missing, or has other placeholders than in English", pattern, key)
		}
	}
}

// KeysHaveTexts checks the keys in a file. Each is the prefix and the first group of a match.
func KeysHaveTexts(t *testing.T, file, pattern, prefix string) {
	t.Helper()
	english := English(t)
	for _, m := range matches(t, file, regexp.MustCompile(pattern)) {
		if _, found := english[prefix+m[1]]; !found {
			t.Errorf("%s: no text for %s", file, m[1])
		}
	}
}

func catalogue(t *testing.T, file string) map[string]string {
	t.Helper()
	texts := map[string]string{}
	for _, m := range matches(t, file, entry) {
		texts[m[1]] = m[2]
	}
	if lines := matches(t, file, regexp.MustCompile(`(?m)^  [^ /]`)); len(lines) != len(texts) {
		t.Errorf("%s has %d texts in %d lines: write each key once, as 'key': 'text',", file, len(texts), len(lines))
	}
	return texts
}

func matches(t *testing.T, file string, pattern *regexp.Regexp) [][]string {
	t.Helper()
	text, err := os.ReadFile(file)
	found := pattern.FindAllStringSubmatch(string(text), -1)
	if len(found) == 0 {
		t.Fatalf("nothing in %s matches %s: %v", file, pattern, err)
	}
	return found
}

func placeholders(text string) []string {
	return slices.Sorted(slices.Values(placeholder.FindAllString(text, -1)))
}
