package rest

import (
	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

func PlaceView(p store.Place) v1.Place { return v1.Place{Site: p.Site, Node: p.Node} }

// TrailView is an entry as somebody may see it.
func TrailView(e store.TrailEntry, who auth.Caller) v1.TrailEntry {
	v := v1.TrailEntry{ID: string(e.ID), At: e.At, Who: e.By.Name, TokenID: string(e.By.TokenID), CustomerID: string(e.CustomerID),
		Address: e.By.Address, Node: PlaceView(e.Node), Operation: e.Operation, Kind: e.Object.Kind, ObjectID: e.Object.ID,
		ObjectName: e.Object.Name, Fields: []v1.FieldChange{}, Refused: e.Refused, Omitted: e.Omitted}
	if !who.Scope.Covers(e.By.CustomerID, "") {
		v.Address, v.TokenID = "", ""
	}
	for _, f := range e.Fields {
		v.Fields = append(v.Fields, v1.FieldChange(redacted(f)))
	}
	return v
}
