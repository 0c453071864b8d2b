package v1

import "time"

// NewHold puts either a customer or a number on legal hold.
type NewHold struct {
	Customer string `json:"customer,omitempty" maxLength:"255" doc:"Id or name, also of a removed customer"`
	Number   string `json:"number,omitempty" maxLength:"128" doc:"A phone number, in any notation" example:"+49 89 123456"`
	Reason   string `json:"reason" maxLength:"255" doc:"Only operators see it" example:"Traceback 4711"`
}

// Hold keeps the records of a customer or a number from pruning, and its usage records and traces from erasures.
type Hold struct {
	ID           string    `json:"id"`
	CustomerID   string    `json:"customerId,omitempty"`
	CustomerName string    `json:"customerName,omitempty"`
	Number       string    `json:"number,omitempty" example:"+4989123456"`
	Reason       string    `json:"reason"`
	CreatedAt    time.Time `json:"createdAt"`
}
