package v1

import "time"

// Callback is a telephone that is rung back.
type Callback struct {
	Number     string    `json:"number" example:"4989123456"`
	CustomerID string    `json:"customerId"`
	AccountID  string    `json:"accountId" doc:"Who pays"`
	To         string    `json:"to,omitempty" doc:"Whom it is connected with; left out: its user keys the number in"`
	PIN        bool      `json:"pin" doc:"Whether it has one, so that the callback page calls it"`
	Granted    bool      `json:"granted" doc:"An operator has put it, so shared callback numbers serve it too"`
	CreatedAt  time.Time `json:"createdAt"`
}

// PutCallback says what is to be done for a telephone.
type PutCallback struct {
	Account string `json:"account" minLength:"1" maxLength:"255" doc:"Who pays: id or name"`
	To      string `json:"to,omitempty" maxLength:"64" doc:"Whom it is connected with; left out: its user keys the number in" example:"+43 1 234567"`
	PIN     string `json:"pin,omitempty" pattern:"^([0-9]{4,12})?$" patternDescription:"4 to 12 digits" doc:"For the callback page; left out: that does not call it. Only a hash is kept"`
}
