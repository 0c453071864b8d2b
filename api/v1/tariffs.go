package v1

import (
	"time"

	"github.com/conclave-voice/conclave/store/money"
)

// Tariff names a set of rates in one currency.
type Tariff struct {
	ID        string    `json:"id"`
	Name      string    `json:"name"`
	Currency  string    `json:"currency"`
	Waiting   string    `json:"waiting" enum:"free,charged" doc:"What guests pay for conferencing while they wait for the moderator"`
	RemovedAt time.Time `json:"removedAt,omitzero" doc:"Absent unless it is removed"`
}

// TariffWaiting says what waiting guests pay.
type TariffWaiting struct {
	Waiting string `json:"waiting" enum:"free,charged" doc:"What guests pay for conferencing while they wait for the moderator"`
}

// NewTariff is the request to create a tariff.
type NewTariff struct {
	Name     string `json:"name" minLength:"1" maxLength:"255" doc:"Unique"`
	Currency string `json:"currency" pattern:"^[A-Z]{3}$" patternDescription:"three upper-case letters (ISO 4217)" example:"USD"`
	Waiting  string `json:"waiting,omitempty" enum:"free,charged" default:"free" doc:"What guests pay for conferencing while they wait for the moderator"`
}

// RateKey identifies a rate in a tariff.
type RateKey struct {
	Service string    `json:"service,omitempty" enum:"conferencing,incoming,outgoing,on-net,short,video,transcription" default:"conferencing"`
	Prefix  string    `json:"prefix,omitempty" maxLength:"64" doc:"Number prefix; for conferencing, of the access number. The longest match wins. Empty: all numbers" example:"+1 866"`
	From    time.Time `json:"from,omitzero" doc:"When the rate starts. Default: now; the first rate of a service and prefix has no start"`
}

// Rate is the price of a service within a tariff.
type Rate struct {
	RateKey
	Name         string       `json:"name,omitempty" maxLength:"255" doc:"Name of the destination" example:"Germany Mobile"`
	State        string       `json:"state,omitempty" enum:"blocked,removed" doc:"A rate without a price, so perMinute is 0. blocked: calls to the prefix are rejected. removed: a shorter prefix applies"`
	PerMinute    money.Amount `json:"perMinute" pattern:"^[0-9]{1,12}(\\.[0-9]{1,6})?$" patternDescription:"a decimal such as 0.03" example:"0.03"`
	FirstSeconds int          `json:"firstSeconds" minimum:"1" maximum:"86400" doc:"First billing interval, charged at the start" example:"60"`
	NextSeconds  int          `json:"nextSeconds" minimum:"1" maximum:"86400" doc:"Each further billing interval, charged once it starts" example:"60"`
	Connect      money.Amount `json:"connect,omitempty" pattern:"^[0-9]{1,12}(\\.[0-9]{1,6})?$" patternDescription:"a decimal such as 0.05" doc:"Connect fee, charged once in addition to the time" example:"0.05"`
	FreeSeconds  int          `json:"freeSeconds,omitempty" minimum:"0" maximum:"86400" doc:"Free seconds at the start"`
	GraceSeconds int          `json:"graceSeconds,omitempty" minimum:"0" maximum:"86400" doc:"A call that ends within this time is free"`
	Least        money.Amount `json:"least,omitempty" pattern:"^[0-9]{1,12}(\\.[0-9]{1,6})?$" patternDescription:"a decimal such as 0.10" doc:"Minimum charge" example:"0.10"`
	Most         money.Amount `json:"most,omitempty" pattern:"^[0-9]{1,12}(\\.[0-9]{1,6})?$" patternDescription:"a decimal such as 5.00" doc:"Maximum charge; 0 is no limit" example:"5.00"`
	Periods      []Period     `json:"periods,omitempty" maxItems:"50" doc:"Times of the week with another price per minute; the first match applies"`
	Zone         string       `json:"zone,omitempty" maxLength:"64" doc:"Time zone of the periods; empty: UTC" example:"Europe/Berlin"`
	Currency     string       `json:"currency,omitempty" readOnly:"true"`
	Scheduled    bool         `json:"scheduled,omitempty" readOnly:"true" doc:"In lists: it has not started yet, and can be withdrawn"`
}

// MaxRates is how many rates can be set at once.
const MaxRates = 1000

// MaxBatchRates is how many rates a batch can have.
const MaxBatchRates = 250_000

// RatesSet is the answer to a batch.
type RatesSet struct {
	Rates int `json:"rates" doc:"Number of rates set"`
}

// The states of a rate that has no price.
const (
	RateBlocked = "blocked"
	RateRemoved = "removed"
)

// NewRates sets many rates.
type NewRates struct {
	Rates []Rate `json:"rates" minItems:"1" maxItems:"1000" nullable:"false"`
}

// Period is a part of the week with a price of its own.
type Period struct {
	When      string       `json:"when" maxLength:"64" doc:"Days and times" example:"mon-fri 20:00-08:00"`
	PerMinute money.Amount `json:"perMinute" pattern:"^[0-9]{1,12}(\\.[0-9]{1,6})?$" patternDescription:"a decimal such as 0.01" example:"0.01"`
}

// Product has tariffs for services, which override the tariff of the accounts with that product.
type Product struct {
	ID       string           `json:"id"`
	Name     string           `json:"name"`
	Currency string           `json:"currency"`
	Services []ProductService `json:"services" nullable:"false"`
}

// ProductService is the tariff for a service within a product.
type ProductService struct {
	Service string `json:"service" enum:"conferencing,incoming,outgoing,on-net,short,video,transcription"`
	Prefix  string `json:"prefix,omitempty" maxLength:"64" doc:"Number prefix; the longest match wins" example:"+1 866"`
	Tariff  string `json:"tariff" minLength:"1" maxLength:"255" doc:"Id or name"`

	TariffName string `json:"tariffName,omitempty" readOnly:"true"`
}

// PutProduct is the request to set a product.
type PutProduct struct {
	Currency string           `json:"currency" pattern:"^[A-Z]{3}$" patternDescription:"three upper-case letters (ISO 4217)" doc:"Currency of all its tariffs and accounts; it cannot be changed" example:"USD"`
	Services []ProductService `json:"services" maxItems:"1000" nullable:"false"`
}
