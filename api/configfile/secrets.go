package configfile

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/configfile/shape"
)

// secretMark stands for a secret that a file does not have. The stored value is kept.
const secretMark = "<secret>"

// secretWords are in the names of variables, headers and URL parameters whose values are taken for secrets.
const secretWords = `(?:pin|code|key|token|secret|pass|pwd|auth|sig|credential|cookie)`

var (
	secretName = regexp.MustCompile(`(?i)` + secretWords)
	// In each of these, the secret follows the group.
	secretHeader    = regexp.MustCompile(`(?i)^([\w-]*` + secretWords + `[\w-]*: *).+$`)
	userInfo        = regexp.MustCompile(`(?i)(://|sips?:[^:@\s]*:)[^/@\s]+@`)
	secretParameter = regexp.MustCompile(`(?i)([?&][\w.-]*` + secretWords + `[\w.-]*=)[^&#\s"$][^&#\s"]*`)
	// It has fewer words, because verbs have properties such as finishOnKey. A value with a variable is no secret itself.
	secretInScript = regexp.MustCompile(`(?i)((?:pin|password|secret|token|api.?key|authorization|(?:\b|access.?|host.?|guest.?)code)"?: +)` +
		`(?:"[^"$\n]+"|'[^'$\n]+'|[^\s"'$#{\[|>][^,}#\r\n]*)`)

	// A long word or a UUID in a path is often all that protects a webhook.
	urlWithPath = regexp.MustCompile(`(://[^/\s]+)(/[^?\s"]*)`)
	longWord    = regexp.MustCompile(`[\w-]*[A-Za-z0-9]{20}[\w-]*|[\w-]{32,}`)
)

// conceal replaces the secret parts of a text. name is its key in a map, or empty.
func conceal(name, text string) string {
	if text != "" && secretName.MatchString(name) {
		return secretMark
	}
	return concealURLs(secretHeader.ReplaceAllString(text, "${1}"+secretMark))
}

// concealScript is conceal for the text of a script.
func concealScript(text string) string {
	return concealURLs(secretInScript.ReplaceAllString(text, "${1}"+secretMark))
}

func concealURLs(text string) string {
	text = userInfo.ReplaceAllString(text, "${1}"+secretMark+"@")
	text = secretParameter.ReplaceAllString(text, "${1}"+secretMark)
	return urlWithPath.ReplaceAllStringFunc(text, func(url string) string {
		parts := urlWithPath.FindStringSubmatch(url)
		return parts[1] + longWord.ReplaceAllString(parts[2], secretMark)
	})
}

// shown returns a value as exports and reports have it.
func (f *field) shown(value any) any {
	if !f.concealed {
		return value
	}
	if script, is := value.(string); is && f.folder != "" {
		return concealScript(script)
	}
	return shape.MapTexts(value, "", conceal)
}

// reveal replaces the secretMarks in a file's value by the stored texts that they stand for. ok is false if one stands for none.
func reveal(value, stored any) (_ any, ok bool) {
	switch v := value.(type) {
	case string:
		if !strings.Contains(v, secretMark) {
			return v, true
		}
		text, _ := stored.(string)
		return text, text != "" && (v == secretMark || v == conceal("", text))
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
		for j := 0; !ok && j < len(old) && (item != secretMark || len(old) == len(list)); j++ {
			revealed[i], ok = reveal(item, old[(i+j)%len(old)])
		}
		if !ok {
			return nil, false
		}
	}
	return revealed, true
}
