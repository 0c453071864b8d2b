package v1

import "time"

// Application is a customer's server or script that controls calls.
type Application struct {
	ID           string            `json:"id"`
	CustomerID   string            `json:"customerId"`
	AccountID    string            `json:"accountId" doc:"The account that pays for its calls"`
	Name         string            `json:"name"`
	URL          string            `json:"url,omitempty" doc:"Hidden from read-only tokens, as are the other URLs, the script and the variables"`
	FallbackURL  string            `json:"fallbackUrl,omitempty"`
	Script       string            `json:"script,omitempty"`
	StatusURL    string            `json:"statusUrl,omitempty"`
	Variables    map[string]string `json:"variables,omitempty"`
	Phones       bool              `json:"phones,omitempty"`
	Trusted      []string          `json:"trusted,omitempty"`
	ReferNumbers bool              `json:"referNumbers,omitempty"`
	Carriers     []string          `json:"carriers,omitempty"`
	Dialect      string            `json:"dialect,omitempty" enum:"conclave,jambonz"`
	HomeSite     string            `json:"homeSite"`
	CreatedAt    time.Time         `json:"createdAt"`
	Secret       string            `json:"secret,omitempty" doc:"Key for the Jambonz-Signature header. Returned only when it is generated"`

	CustomerName string   `json:"customerName,omitempty"`
	AccountName  string   `json:"accountName,omitempty"`
	Warnings     []string `json:"warnings,omitempty" doc:"What would fail in a call. Returned only when the application is saved"`
}

// ApplicationEdit changes only the fields that are set.
type ApplicationEdit struct {
	URL          *string           `json:"url,omitempty" maxLength:"2000" doc:"The application's URL: https:// or wss://. Write client: if it connects to a node, and sends take-calls" example:"wss://example.com/calls"`
	FallbackURL  *string           `json:"fallbackUrl,omitempty" maxLength:"2000" doc:"Used when the URL fails"`
	Script       *string           `json:"script,omitempty" doc:"Verbs in YAML, which need no server. With a URL, they run when it and the fallback fail"`
	StatusURL    *string           `json:"statusUrl,omitempty" maxLength:"2000" doc:"Receives call status and application errors by HTTP"`
	Variables    map[string]string `json:"variables,omitempty" doc:"Available to the script, and sent to the application as env_vars. Omitted variables are kept"`
	Phones       *bool             `json:"phones,omitempty" doc:"Handles what the account's SIP users dial, except access numbers and other SIP users"`
	Trusted      *[]string         `json:"trusted,omitempty" maxItems:"50" doc:"Networks and names of the SIP hosts that it may call. Only operators can set them"`
	ReferNumbers *bool             `json:"referNumbers,omitempty" doc:"Allows sip:refer to telephone numbers. Only operators can set it"`
	Carriers     *[]string         `json:"carriers,omitempty" maxItems:"50" doc:"Names of the carriers that a target may choose as its trunk. Only operators can set them"`
	Dialect      *string           `json:"dialect,omitempty" enum:"conclave,jambonz" doc:"Decides where they differ"`
	HomeSite     *string           `json:"homeSite,omitempty" minLength:"1" maxLength:"64" doc:"Home site of its conferences, which an account's applications with the same home site share. Default: the site of the node that serves the request"`
	NewSecret    bool              `json:"newSecret,omitempty" doc:"Generates a new secret, which the response contains"`

	ReplaceVariables bool `json:"replaceVariables,omitempty" doc:"Removes the variables that are omitted"`
}

// NewApplication is the request to create an application.
type NewApplication struct {
	Name    string `json:"name" minLength:"1" maxLength:"255"`
	Account string `json:"account" minLength:"1" maxLength:"255" doc:"Id or name"`
	ApplicationEdit
}
