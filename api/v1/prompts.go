package v1

import "time"

// Prompt is a customer's recorded announcement.
type Prompt struct {
	ID            string    `json:"id"`
	CustomerID    string    `json:"customerId"`
	CustomerName  string    `json:"customerName,omitempty"`
	Name          string    `json:"name" doc:"The prompt that it replaces: a built-in name, music, or room-name" example:"welcome"`
	RoomID        string    `json:"roomId,omitempty" doc:"The room, for room-name"`
	RoomName      string    `json:"roomName,omitempty"`
	Language      string    `json:"language,omitempty" doc:"Default: all languages"`
	File          string    `json:"file,omitempty" doc:"Name of the uploaded file"`
	LengthSeconds float64   `json:"lengthSeconds"`
	CreatedAt     time.Time `json:"createdAt"`
	Note          string    `json:"note,omitempty" doc:"Warning about a file that was accepted despite a defect"`
}

// Sentence is a built-in announcement.
type Sentence struct {
	Name string `json:"name" example:"welcome"`
	Text string `json:"text" example:"Welcome."`
}
