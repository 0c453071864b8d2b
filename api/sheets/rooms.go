package sheets

import (
	"slices"

	"github.com/conclave-voice/conclave/api/roomfield"
)

// Rooms is the spreadsheet of rooms.
var Rooms = Kind{Name: "rooms", singular: "room", columns: roomColumns()}

// roomColumns returns the columns that identify a room, and one for each of its settings.
func roomColumns() []column {
	var codes, others []column
	for _, f := range roomfield.All() {
		switch c := (column{f.Column, f.Path, f.Path, cellForms[f.Kind]}); {
		case f.Column == "":
		case f.Kind == roomfield.Code:
			codes = append(codes, c)
		default:
			others = append(others, c)
		}
	}
	return slices.Concat(
		[]column{{"name", "name", "name", textCell}, {"account", "accountId", "account", referenceCell}},
		codes,
		[]column{{"code space", "codeSpace", "codeSpace", textCell}},
		others,
		[]column{idColumn})
}

var cellForms = map[roomfield.Kind]cellForm{
	roomfield.Text:     textCell,
	roomfield.Enum:     wordCell,
	roomfield.Code:     codeCell,
	roomfield.Bool:     flagCell,
	roomfield.Int:      countCell,
	roomfield.Duration: countCell,
	roomfield.List:     listCell,
	roomfield.Map:      pairsCell,
	roomfield.Time:     timeCell,
	roomfield.Date:     dayCell,
	roomfield.Dates:    daysCell,
}
