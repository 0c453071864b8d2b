package personal

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/google/uuid"
)

// Scrub returns a text without the subject. A JSON document loses the strings that mention it, and their companions, such as a
// display name. Any other text that mentions it becomes empty.
func (s Subject) Scrub(text string) string {
	switch {
	case s.Kind == Customer:
		return Anonymize(text)
	case !s.Mentions(text) || uuid.Validate(text) == nil:
		return text
	}
	return scrub(text, func(_, value string) bool { return s.Mentions(value) })
}

// Anonymize is Scrub for all parties.
func Anonymize(text string) string {
	if uuid.Validate(text) == nil {
		return text
	}
	return scrub(text, func(field, _ string) bool { return slices.Contains(identifying, field) })
}

func scrub(text string, erases func(field, value string) bool) string {
	var document any
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	if strings.IndexAny(text, "{[") != 0 || decoder.Decode(&document) != nil || decoder.More() {
		return ""
	}
	w := walk{erases: erases}
	w.visit("", document)
	if !w.changed {
		return text
	}
	scrubbed, _ := json.Marshal(document) // it was read from JSON
	return string(scrubbed)
}

// walk changes a decoded document in place.
type walk struct {
	erases  func(field, value string) bool
	changed bool
}

// visit reports whether a value is a string that its container must erase.
func (w *walk) visit(field string, value any) bool {
	switch v := value.(type) {
	case string:
		return isSearched(field, v) && w.erases(field, v)
	case []any:
		for i := range v {
			if w.visit(field, v[i]) {
				v[i], w.changed = "", true
			}
		}
	case map[string]any:
		w.visitObject(v)
	}
	return false
}

func (w *walk) visitObject(object map[string]any) {
	if name, _ := object["name"].(string); object["old"] != nil || object["new"] != nil || object["secret"] == true {
		w.visitChange(name, object)
		return
	}
	named := false
	for key, value := range object {
		if field := plainField(key); w.visit(field, value) {
			object[key], w.changed, named = "", true, named || !slices.Contains(bystanders, field)
		}
	}
	for key, value := range object {
		if _, isText := value.(string); named && isText && slices.Contains(companions, plainField(key)) {
			object[key] = ""
		}
	}
}

// visitChange visits a store.FieldChange, as of an audit entry among the dead letters.
func (w *walk) visitChange(field string, change map[string]any) {
	for _, key := range []string{"old", "new"} {
		if contentOf("", field) != setting && w.visit(key, change[key]) {
			change[key], w.changed = "", true
		}
	}
}
