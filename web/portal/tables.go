package portal

import (
	"bytes"
	_ "embed"
	"encoding/json"

	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/web/static"
)

//go:embed assets/tables.js
var tablesTemplate []byte

// input is the type Input of tables.js.
type input struct {
	fields.Control
	Path      string      `json:"path"`
	Kind      fields.Kind `json:"kind"`
	Min       string      `json:"min,omitempty"`
	Max       string      `json:"max,omitempty"`
	MaxLength string      `json:"maxLength,omitempty"`
}

type keyAction struct {
	Action     store.Action `json:"action"`
	DefaultKey string       `json:"defaultKey"`
	Moderator  bool         `json:"moderator"`
	Label      string       `json:"label"`
}

// tablesScript returns tables.js with its values filled in.
func tablesScript() static.File {
	tables := map[string][]input{}
	for _, t := range fields.All() {
		for _, f := range t.Fields {
			if f.Control.Label != "" {
				tables[t.Name] = append(tables[t.Name], input{Control: f.Control, Path: f.Path, Kind: f.Kind,
					Min: t.Tag(f, "minimum"), Max: t.Tag(f, "maximum"), MaxLength: t.Tag(f, "maxLength")})
			}
		}
	}
	var keys []keyAction
	for _, a := range store.KeyActions() {
		keys = append(keys, keyAction{Action: a.Action, DefaultKey: a.DefaultKey, Moderator: a.Moderator, Label: a.Label})
	}
	script := fillIn(tablesTemplate, "{/* tables */}", tables)
	script = fillIn(script, "{/* room */}", fields.RoomView(fields.RoomDefaults()))
	return static.File{Name: "tables.js", Text: fillIn(script, "[/* keys */]", keys)}
}

func fillIn(script []byte, placeholder string, value any) []byte {
	text, err := json.Marshal(value)
	if err != nil { // these types always marshal
		panic(err)
	}
	return bytes.Replace(script, []byte(placeholder), text, 1)
}
