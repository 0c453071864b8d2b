package v1

import "time"

// PushGateway is a server that wakes a mobile app.
type PushGateway struct {
	Name     string `json:"name"`
	Provider string `json:"provider"`
	App      string `json:"app,omitempty"`
	URL      string `json:"url"`
	Secret   string `json:"secret,omitempty" doc:"Only in the response that has generated it"`
}

// PutPushGateway is the request to set a push gateway.
type PutPushGateway struct {
	Provider string `json:"provider" minLength:"1" maxLength:"64" doc:"The app's pn-provider (RFC 8599)" example:"apns"`
	App      string `json:"app,omitempty" maxLength:"255" pattern:"^[!-~]*$" doc:"Its pn-param, or the beginning of that up to a dot. Empty: any"`
	URL      string `json:"url" minLength:"1" maxLength:"1024" example:"https://push.example.com/conclave"`
	Secret   string `json:"secret,omitempty" maxLength:"128" writeOnly:"true" doc:"Signs the requests. Empty: it is kept, or generated"`
}

// PushProblem is the failure of the last request to a push gateway.
type PushProblem struct {
	Gateway string    `json:"gateway" doc:"Its name"`
	Since   time.Time `json:"since"`
	Detail  string    `json:"detail" doc:"The last error"`
}
