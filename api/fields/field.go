package fields

import (
	"cmp"
	"strings"
	"unicode"
)

// Field describes one field of a resource.
type Field struct {
	Path    string // its JSON name in requests, such as "recording.mode"
	ShownAs string // its JSON name in responses, if that differs
	KeyedAs string // replaces Path in its key, if another field has that key
	Kind    Kind
	// Default is the value of its flag if that is not given, unless it is the zero value.
	Default any
	// Truncates is set for a Duration whose flag drops fractions of a second. Others refuse them.
	Truncates bool

	// Flag is empty if the commands take the value as an argument, or not at all.
	Flag string
	// FormerFlag is a released name of the flag. It still works, but the help does not show it.
	FormerFlag string
	// Usage is the flag's help, in which a word in backquotes names the value. EditUsage replaces it in a command that edits. With only
	// EditUsage, the flag is missing from the command that adds. With neither, the command has its own code for the flag.
	Usage, EditUsage string

	Column string // its heading in the spreadsheet, if the resource has one
	// Control is its input in the portal. The zero value means that the form has its own code for it, or leaves it out.
	Control Control
}

// ViewPath returns the field's JSON name in responses.
func (f Field) ViewPath() string { return cmp.Or(f.ShownAs, f.Path) }

// Key returns the field's name for people, in the style of the node's configuration keys, such as "calls.at-once". A reference loses
// its "Id", because people give the other object's name.
func (f Field) Key() string {
	path := cmp.Or(f.KeyedAs, f.Path)
	if f.Kind == Reference {
		path = strings.TrimSuffix(path, "Id")
	}
	var key strings.Builder
	for _, r := range path {
		if unicode.IsUpper(r) {
			key.WriteByte('-')
		}
		key.WriteRune(unicode.ToLower(r))
	}
	return key.String()
}

// Kind is the type of a field's value. It selects the type of flag, cell and input.
type Kind string

// The kinds.
const (
	Text      Kind = "text"
	Enum      Kind = "enum"      // one of the words of its enum tag
	Code      Kind = "code"      // an access code
	Secret    Kind = "secret"    // a password or a PIN, which is never shown
	Phone     Kind = "phone"     // a telephone number
	Reference Kind = "reference" // the id or name of another object
	Bool      Kind = "bool"
	Int       Kind = "int"
	Money     Kind = "money"
	Duration  Kind = "duration" // whole seconds; the flag takes a duration such as 45m
	List      Kind = "list"     // strings that commas separate
	Lines     Kind = "lines"    // strings that may contain commas, so the flag is repeated
	Map       Kind = "map"      // of strings
	Time      Kind = "time"     // a date with a time of day
	Date      Kind = "date"
	Dates     Kind = "dates"
	Objects   Kind = "objects" // a list or a map of objects, which is set as a whole
)

// Control describes an input of the portal.
type Control struct {
	// Section names the part of the form that shows it.
	Section      string   `json:"section"`
	Label        string   `json:"label"`
	Hint         string   `json:"hint,omitempty"`
	Required     bool     `json:"required,omitempty"`
	Choices      []Choice `json:"choices,omitempty"`      // of an Enum
	Source       string   `json:"source,omitempty"`       // of a Reference: the list that suggests names, such as "/tariffs"
	ZeroIsBlank  bool     `json:"zeroIsBlank,omitempty"`  // an Int of the room form shows 0 as an empty input, as in all dialogs
	OperatorOnly bool     `json:"operatorOnly,omitempty"` // customers are not shown it
}

// Choice is a value of an Enum, and its label.
type Choice [2]string

// id is the column by which a spreadsheet renames an object.
var id = Field{Path: "id", Kind: Text, Column: "id"}
