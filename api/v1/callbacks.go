package v1

import "time"

// Callback is a phone that is called back.
type Callback struct {
	Number     string    `json:"number" example:"4989123456"`
	CustomerID string    `json:"customerId"`
	AccountID  string    `json:"accountId" doc:"The account that pays"`
	To         string    `json:"to,omitempty" doc:"Number to connect to. If omitted, the user enters it by DTMF"`
	PIN        bool      `json:"pin" doc:"Whether it has a PIN, which the callback page requires"`
	Granted    bool      `json:"granted" doc:"An operator added it, so shared callback numbers serve it too"`
	CreatedAt  time.Time `json:"createdAt"`

	CustomerName string `json:"customerName,omitempty"`
	AccountName  string `json:"accountName,omitempty"`
}

// PutCallback sets the callback settings of a phone.
type PutCallback struct {
	Account string `json:"account" minLength:"1" maxLength:"255" doc:"The account that pays: id or name"`
	To      string `json:"to,omitempty" maxLength:"64" doc:"Number to connect to. If omitted, the user enters it by DTMF" example:"+43 1 234567"`
	PIN     string `json:"pin,omitempty" pattern:"^([0-9]{4,12})?$" patternDescription:"4 to 12 digits" doc:"PIN for the callback page, which is unavailable without one. Only a hash is stored"`
	KeepPIN bool   `json:"keepPin,omitempty" doc:"If pin is omitted, an existing PIN is kept instead of removed"`
	Granted *bool  `json:"granted,omitempty" doc:"An operator grants the phone for the shared numbers, unless this is false. A grant stays"`
}
