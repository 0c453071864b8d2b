package pack

import (
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/media/prompt"
)

// Report describes how complete a language is.
type Report struct {
	Language string      `json:"language"`
	Wanted   int         `json:"wanted"`  // prompts that it needs
	Missing  []prompt.ID `json:"missing"` // callers hear English
	Old      []prompt.ID `json:"old"`     // recorded from an outdated text
}

// Complete reports whether no prompt is missing or outdated.
func (r Report) Complete() bool { return len(r.Missing)+len(r.Old) == 0 }

// Check looks at a language in a prompt directory.
func Check(prompts, lang string) (Report, error) {
	f, err := open(prompts, lang)
	if err != nil {
		return Report{}, err
	}
	texts := f.texts
	base, _, regional := strings.Cut(lang, "-")
	if prompt.Texts(base) == nil { // a language without texts needs the same prompts as English
		for _, t := range prompt.Texts(prompt.DefaultLanguage) {
			if !slices.ContainsFunc(texts, func(own prompt.Text) bool { return own.ID == t.ID }) {
				texts = append(texts, t)
			}
		}
	}
	if regional { // missing prompts come from the base language
		general, err := open(prompts, base)
		if err != nil {
			return Report{}, err
		}
		texts = slices.DeleteFunc(slices.Clone(texts), func(t prompt.Text) bool {
			_, own := f.existing[t.ID]
			_, there := general.existing[t.ID]
			return there && !own
		})
	}
	r := Report{Language: lang, Wanted: len(texts)}
	for _, t := range texts {
		if _, exists := f.existing[t.ID]; !exists {
			if lang != prompt.DefaultLanguage || !isBuiltIn(t) {
				r.Missing = append(r.Missing, t.ID)
			}
			continue
		}
		ours, err := f.isOurs(t.ID)
		if err != nil {
			return Report{}, err
		}
		if ours && f.made[t.ID].text != t.Text {
			r.Old = append(r.Old, t.ID)
		}
	}
	return r, nil
}

// isBuiltIn reports whether Conclave has a built-in recording of the text.
func isBuiltIn(t prompt.Text) bool { return slices.Contains(prompt.Texts(prompt.DefaultLanguage), t) }

// Languages returns the languages with built-in texts, and those with a folder.
func Languages(prompts string) (written, begun []string, err error) {
	entries, err := os.ReadDir(prompts)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, nil, err
	}
	for _, e := range entries {
		if e.IsDir() && prompt.IsLanguage(e.Name()) {
			begun = append(begun, e.Name())
		}
	}
	return prompt.Written(), begun, nil
}
