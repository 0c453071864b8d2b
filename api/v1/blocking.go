package v1

import "github.com/conclave-voice/conclave/store/money"

// Blocked is the result of a block that ends calls.
type Blocked struct {
	LiveCalls int  `json:"liveCalls" doc:"Calls that had not ended when the response was sent. A node of an earlier release ends none"`
	Partial   bool `json:"partial,omitempty" doc:"A node has not responded. It ends its calls when it reaches the database"`
	// EmergencyCalls are not among LiveCalls.
	EmergencyCalls int `json:"emergencyCalls,omitempty" doc:"Emergency calls and their callbacks, which no block ends. Each leg counts"`
}

// Ceiling bounds the limits that a reseller may give its accounts. An absent field bounds nothing.
type Ceiling struct {
	To             []string      `json:"to,omitempty" maxItems:"300" doc:"Prefixes within which calls.to must stay" example:"[\"+49\",\"+43\"]"`
	PerMinute      *money.Amount `json:"perMinute,omitempty" pattern:"^[0-9]{1,12}(\\.[0-9]{1,6})?$" patternDescription:"a decimal such as 0.50" example:"0.50"`
	AtOnce         *int          `json:"atOnce,omitempty" minimum:"0" maximum:"1000000000"`
	ADay           *money.Amount `json:"aDay,omitempty" pattern:"^[0-9]{1,12}(\\.[0-9]{1,6})?$" patternDescription:"a decimal such as 20.00" example:"20.00"`
	CreditLimit    *money.Amount `json:"creditLimit,omitempty" pattern:"^[0-9]{1,12}(\\.[0-9]{1,6})?$" patternDescription:"a decimal such as 50.00" example:"50.00"`
	MaxCallSeconds int           `json:"maxCallSeconds,omitempty" minimum:"0" maximum:"604800"`
}
