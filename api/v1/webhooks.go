package v1

import "time"

// Webhook has a customer told of events, by signed HTTP requests.
type Webhook struct {
	ID         string    `json:"id"`
	CustomerID string    `json:"customerId"`
	URL        string    `json:"url" doc:"Empty for read-only tokens"`
	Events     []string  `json:"events" nullable:"false" doc:"That it is told of; empty: all that begin with account."`
	CreatedAt  time.Time `json:"createdAt"`
	OldUntil   time.Time `json:"oldSecretUntil,omitzero" doc:"When the last of the secrets of before ends, or has ended. Left out if there is none"`
}

// NewWebhook asks for a webhook.
type NewWebhook struct {
	CustomerID string   `json:"customerId,omitempty" maxLength:"64" doc:"Whose events it is told of; needed with an operator's token"`
	URL        string   `json:"url" minLength:"1" maxLength:"2000" doc:"Where the requests go" example:"https://example.com/conclave"`
	Events     []string `json:"events,omitempty" maxItems:"20" doc:"Such as account.low-balance or call.ended; left out: all that begin with account., and those that are added later"`
}

// NewSecret asks for a new secret of a webhook.
type NewSecret struct {
	Overlap *int `json:"overlapSeconds,omitempty" minimum:"0" maximum:"2592000" doc:"How long requests are signed by the old secret too; 0: all old secrets end at once. Left out: a day"`
}

// WebhookSecret is a webhook when it is made, or has a new secret: the only time that it is told.
type WebhookSecret struct {
	Webhook
	Secret string `json:"secret" doc:"Signs the requests (Standard Webhooks). It cannot be read again"`
}

// Delivery is what became of an event that a webhook is told of.
type Delivery struct {
	ID       string    `json:"id" doc:"Of the event: webhook-id in each request that tells it"`
	Type     string    `json:"type" example:"account.low-balance"`
	At       time.Time `json:"at" doc:"When it happened"`
	State    string    `json:"state" enum:"waiting,delivered,given-up"`
	Attempts int       `json:"attempts" doc:"To deliver it, with one that is under way"`
	Next     time.Time `json:"next,omitzero" doc:"The next attempt, while it waits"`
	EndedAt  time.Time `json:"endedAt,omitzero" doc:"When it was delivered or given up"`
	Error    string    `json:"error,omitempty" doc:"Of the last attempt, if that failed. Left out for read-only tokens"`
}
