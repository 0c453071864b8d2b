package personal

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/google/uuid"
)

// Fields of JSON documents, in lower case.
var (
	// companions say more about the party that another field of their object names.
	companions = strings.Fields("name number user username outside extension note text speaker sipcallid source")
	// identifying fields can name any party.
	identifying = append(strings.Fields("caller called from to roomname contact by error detail old new"), companions...)
	// enumerations keep their values, even if a user is called "speaker".
	enumerations = strings.Fields("role cause kind status direction change service step outcome result language currency")
)

// Scrub returns a text without the subject. A JSON document loses the strings that mention it, and their companions, such as a
// display name. Any other text that mentions it becomes empty.
func (s Subject) Scrub(text string) string {
	switch {
	case s.Kind == Customer:
		return Anonymize(text)
	case !s.Mentions(text):
		return text
	}
	return scrub(text, func(_, value string) bool { return s.Mentions(value) })
}

// Anonymize is Scrub for all parties.
func Anonymize(text string) string {
	if uuid.Validate(text) == nil {
		return text
	}
	return scrub(text, func(field, value string) bool {
		return slices.Contains(identifying, field) && uuid.Validate(value) != nil
	})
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
		return v != "" && !slices.Contains(enumerations, field) && w.erases(field, v)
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
	isFieldChange := object["old"] != nil || object["new"] != nil || object["secret"] == true // its name is that of a field
	named := false
	for key, value := range object {
		switch {
		case isFieldChange && key == "name":
		case strings.Contains(key, "/") && w.erases("", key): // the address of a row
			delete(object, key)
			w.changed = true
		case w.visit(strings.ToLower(key), value):
			object[key], w.changed, named = "", true, !isFieldChange
		}
	}
	for key, value := range object {
		if _, isText := value.(string); named && isText && slices.Contains(companions, strings.ToLower(key)) {
			object[key] = ""
		}
	}
}
