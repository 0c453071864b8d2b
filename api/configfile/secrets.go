package configfile

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/configfile/shape"
)

// placeholder stands for a secret that a file does not have. The stored value is kept.
const placeholder = "<secret>"

// secretWords are in the names of variables, headers and URL parameters whose values are taken for secrets.
const secretWords = `(?:pin|code|key|token|secret|pass|pwd|auth|sig|credential|cookie)`

var (
	secretName = regexp.MustCompile(`(?i)` + secretWords)
	// Each of these matches a secret between its two groups.
	secretParts = []*regexp.Regexp{
		regexp.MustCompile(`(?i)^([\w-]*` + secretWords + `[\w-]*: *).+()$`),
		regexp.MustCompile(`(?i)(://|sips?:[^:@\s]*:)[^/@\s]+(@)`),
		regexp.MustCompile(`(?i)([?&][\w.-]*` + secretWords + `[\w.-]*=)[^&#]+()`),
	}
)

// conceal replaces the secret parts of a text. name is its key in a map, or empty.
func conceal(name, text string) string {
	if text != "" && secretName.MatchString(name) {
		return placeholder
	}
	for _, part := range secretParts {
		text = part.ReplaceAllString(text, "${1}"+placeholder+"${2}")
	}
	return text
}

// shown returns a value as exports and reports have it.
func (f *field) shown(value any) any {
	if !f.concealed {
		return value
	}
	return shape.MapTexts(value, "", conceal)
}

// reveal replaces the placeholders in a file's value by the stored texts that they stand for. ok is false if one stands for none.
func reveal(value, stored any) (_ any, ok bool) {
	switch v := value.(type) {
	case string:
		if !strings.Contains(v, placeholder) {
			return v, true
		}
		text, _ := stored.(string)
		return text, text != "" && (v == placeholder || v == conceal("", text))
	case []any:
		return revealList(v, stored)
	case map[string]any:
		old, _ := stored.(map[string]any)
		revealed := maps.Clone(v)
		for key := range v {
			if revealed[key], ok = reveal(v[key], old[key]); !ok {
				return nil, false
			}
		}
		return revealed, true
	}
	return value, true
}

// revealList tries the stored item at the same position first.
func revealList(list []any, stored any) (_ any, ok bool) {
	old, _ := stored.([]any)
	revealed := slices.Clone(list)
	for i, item := range list {
		revealed[i], ok = reveal(item, nil)
		for j := 0; !ok && j < len(old) && (item != placeholder || len(old) == len(list)); j++ {
			revealed[i], ok = reveal(item, old[(i+j)%len(old)])
		}
		if !ok {
			return nil, false
		}
	}
	return revealed, true
}
