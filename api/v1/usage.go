package v1

import "github.com/conclave-voice/conclave/store/money"

// Usage has the totals of the stays of a day or a room.
type Usage struct {
	Day             string       `json:"day,omitempty" doc:"By day only: the date on which the stays ended" example:"2026-03-01"`
	RoomID          string       `json:"roomId,omitempty" doc:"By room only. Absent: calls without a room"`
	RoomName        string       `json:"roomName,omitempty"`
	Stays           int64        `json:"stays"`
	DurationSeconds int64        `json:"durationSeconds"`
	VideoSeconds    int64        `json:"videoSeconds,omitzero" doc:"Absent without video. Video counts toward amount, but not toward stays and durationSeconds"`
	Amount          money.Amount `json:"amount" doc:"After corrections" example:"12.60"`
	Currency        string       `json:"currency" example:"USD"`
}

// UsageSums is usage by day or by room, with its totals.
type UsageSums struct {
	Page[Usage]
	Totals []Usage `json:"totals" nullable:"false" doc:"For each currency"`
}
