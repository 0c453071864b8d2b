package portal

import (
	"encoding/json"

	"github.com/conclave-voice/conclave/api/roomfield"
	"github.com/conclave-voice/conclave/store"
)

// roomFormFile is generated, and served beside the embedded files. views/roomfields.js reads it.
const roomFormFile = "roomform.json"

type formField struct {
	roomfield.Control
	Path      string         `json:"path"`
	Kind      roomfield.Kind `json:"kind"`
	Default   any            `json:"default"`
	Min       string         `json:"min,omitempty"`
	Max       string         `json:"max,omitempty"`
	MaxLength string         `json:"maxLength,omitempty"`
}

type formKey struct {
	Action     store.Action `json:"action"`
	DefaultKey string       `json:"defaultKey"`
	Moderator  bool         `json:"moderator"`
	Label      string       `json:"label"`
}

// roomForm returns the contents of roomFormFile: the room's fields and the in-call key actions.
func roomForm() []byte {
	var form struct {
		Fields []formField `json:"fields"`
		Keys   []formKey   `json:"keys"`
	}
	for _, f := range roomfield.All() {
		if f.Control.Section != "" {
			form.Fields = append(form.Fields, formField{Control: f.Control, Path: f.Path, Kind: f.Kind, Default: f.Default(),
				Min: f.Constraint("minimum"), Max: f.Constraint("maximum"), MaxLength: f.Constraint("maxLength")})
		}
	}
	for _, a := range store.KeyActions() {
		form.Keys = append(form.Keys, formKey{Action: a.Action, DefaultKey: a.DefaultKey, Moderator: a.Moderator, Label: a.Label})
	}
	text, err := json.Marshal(form)
	if err != nil { // it has only strings, numbers and booleans
		panic(err)
	}
	return text
}
