package v1

import "time"

// Webhook notifies a customer of events by signed HTTP requests.
type Webhook struct {
	ID         string    `json:"id"`
	CustomerID string    `json:"customerId"`
	URL        string    `json:"url" doc:"Empty for read-only tokens"`
	Events     []string  `json:"events" nullable:"false" doc:"Subscribed event types. Empty: all account.* events"`
	CreatedAt  time.Time `json:"createdAt"`
	OldUntil   time.Time `json:"oldSecretUntil,omitzero" doc:"When the last previous secret expires or expired. Absent if there is none"`

	CustomerName string `json:"customerName,omitempty" doc:"Only in lists"`
}

// NewWebhook asks for a webhook.
type NewWebhook struct {
	CustomerID string   `json:"customerId,omitempty" maxLength:"64" doc:"The customer whose events it receives; required with an operator token"`
	URL        string   `json:"url" minLength:"1" maxLength:"2000" doc:"URL that receives the events" example:"https://example.com/conclave"`
	Events     []string `json:"events,omitempty" maxItems:"20" doc:"Such as account.low-balance or call.ended. Default: all account.* events, including future ones"`
}

// NewSecret asks for a new secret of a webhook.
type NewSecret struct {
	Overlap *int `json:"overlapSeconds,omitempty" minimum:"0" maximum:"2592000" doc:"How long requests are also signed with the old secret; 0 expires all old secrets at once. Default: one day"`
}

// WebhookSecret is a webhook with its secret, which is returned only on creation and rotation.
type WebhookSecret struct {
	Webhook
	Secret string `json:"secret" doc:"Signs the requests (Standard Webhooks). It cannot be read again"`
}

// Delivery is the outcome of sending an event to a webhook.
type Delivery struct {
	ID       string    `json:"id" doc:"Id of the event, sent as webhook-id with each attempt"`
	Type     string    `json:"type" example:"account.low-balance"`
	At       time.Time `json:"at" doc:"When it happened"`
	State    string    `json:"state" enum:"waiting,delivered,given-up"`
	Attempts int       `json:"attempts" doc:"Delivery attempts, including one in progress"`
	Next     time.Time `json:"next,omitzero" doc:"Time of the next attempt, while it is pending"`
	EndedAt  time.Time `json:"endedAt,omitzero" doc:"When it was delivered or abandoned"`
	Error    string    `json:"error,omitempty" doc:"Error of the last attempt, if it failed. Hidden from read-only tokens"`
}
