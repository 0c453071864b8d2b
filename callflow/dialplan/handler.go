package dialplan

import "github.com/conclave-voice/conclave/store"

// Handler selects the application that answers a call, and has its parameters. Those of an access number are as in
// store.AccessNumber. Its JSON is the format between nodes.
type Handler struct {
	Application   store.Application    `json:"Application"`
	ID            store.AccessNumberID `json:"ID"`     // empty unless an access number was called
	Number        string               `json:"Number"` // the number, name or code that was called
	CustomerID    store.CustomerID     `json:"CustomerID"`
	ShowsWithheld bool                 `json:"ShowsWithheld,omitzero"`

	CodeSpace  string       `json:"CodeSpace"`
	RoomID     store.RoomID `json:"RoomID"`
	Language   string       `json:"Language"`
	Languages  []string     `json:"Languages,omitempty"`
	Chosen     string       `json:"Chosen,omitempty"` // the caller's choice among Languages
	EarlyMedia bool         `json:"EarlyMedia,omitzero"`

	Forwarding    store.Forwarding    `json:"Forwarding,omitzero"`
	ApplicationID store.ApplicationID `json:"ApplicationID,omitzero"`
	// Feature is set for a feature code. Forwarding.AccountID is then the dialling account.
	Feature store.FeatureCall `json:"Feature,omitzero"`
}

// HandlerOf returns that of an access number.
func HandlerOf(n store.AccessNumber) Handler {
	return Handler{
		Application: n.Application, ID: n.ID, Number: n.Number, CustomerID: n.CustomerID, ShowsWithheld: n.ShowsWithheld,
		CodeSpace: n.CodeSpace, RoomID: n.RoomID, Language: n.Language, Languages: n.Languages, EarlyMedia: n.EarlyMedia,
		Forwarding: n.Forwarding, ApplicationID: n.ApplicationID,
	}
}
