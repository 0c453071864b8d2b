package v1

import "time"

// Application is a customer's program that says what happens in calls.
type Application struct {
	ID           string            `json:"id"`
	CustomerID   string            `json:"customerId"`
	AccountID    string            `json:"accountId" doc:"Pays for its calls"`
	Name         string            `json:"name"`
	URL          string            `json:"url,omitempty" doc:"Left out for read-only tokens, as are the other addresses, the script and the variables"`
	FallbackURL  string            `json:"fallbackUrl,omitempty"`
	Script       string            `json:"script,omitempty"`
	StatusURL    string            `json:"statusUrl,omitempty"`
	Variables    map[string]string `json:"variables,omitempty"`
	Phones       bool              `json:"phones,omitempty"`
	Trusted      []string          `json:"trusted,omitempty"`
	ReferNumbers bool              `json:"referNumbers,omitempty"`
	HomeSite     string            `json:"homeSite"`
	CreatedAt    time.Time         `json:"createdAt"`
	Secret       string            `json:"secret,omitempty" doc:"Signs the requests, in Jambonz-Signature. It is told only when it is made"`
}

// ApplicationEdit changes what it has fields for.
type ApplicationEdit struct {
	URL          *string           `json:"url,omitempty" maxLength:"2000" doc:"Of the program: https:// or wss://" example:"wss://example.com/calls"`
	FallbackURL  *string           `json:"fallbackUrl,omitempty" maxLength:"2000" doc:"Is asked when the program fails"`
	Script       *string           `json:"script,omitempty" doc:"Verbs in YAML, which need no server. Beside a URL, they are used when that and its fallback fail"`
	StatusURL    *string           `json:"statusUrl,omitempty" maxLength:"2000" doc:"Is told by HTTP how calls go, and of the program's mistakes"`
	Variables    map[string]string `json:"variables,omitempty" doc:"For the script, and given to the program as env_vars. Those that are left out stay"`
	Phones       *bool             `json:"phones,omitempty" doc:"It takes what the account's SIP users dial, if that is no access number and no colleague"`
	Trusted      *[]string         `json:"trusted,omitempty" maxItems:"50" doc:"Networks and names of SIP hosts that it may call. Only operators set them"`
	ReferNumbers *bool             `json:"referNumbers,omitempty" doc:"Lets sip:refer name telephone numbers. Only operators set it"`
	HomeSite     *string           `json:"homeSite,omitempty" minLength:"1" maxLength:"64" doc:"Of its conferences. Applications of an account with the same one share them. At first the site of the node that is asked"`
	NewSecret    bool              `json:"newSecret,omitempty" doc:"Makes another secret, which the answer tells"`
}

// NewApplication asks for an application.
type NewApplication struct {
	Name    string `json:"name" minLength:"1" maxLength:"255"`
	Account string `json:"account" minLength:"1" maxLength:"255" doc:"Id or name"`
	ApplicationEdit
}
