package v1

// Emergency is an office's settings for emergency calls.
type Emergency struct {
	Routed    bool                `json:"routed,omitempty" doc:"The operator has an emergency route. Otherwise no emergency call connects"`
	FrontDesk []string            `json:"frontDesk,omitempty" doc:"The SIP users who are told of each emergency call"`
	Locations map[string]Location `json:"locations,omitempty" doc:"By name"`
	Warnings  []string            `json:"warnings,omitempty" doc:"Missing locations, callback numbers and e-mail"`
}

// EmergencyEdit changes what is given and leaves the rest.
type EmergencyEdit struct {
	FrontDesk       *[]string           `json:"frontDesk,omitempty" maxItems:"10" doc:"Names of SIP users"`
	Locations       map[string]Location `json:"locations,omitempty" maxProperties:"300" doc:"Adds or replaces these, by name"`
	RemoveLocations []string            `json:"removeLocations,omitempty" maxItems:"300" doc:"Names. They are removed first"`
}

// Location is a place at which an office has phones.
type Location struct {
	Country     string   `json:"country" maxLength:"2" doc:"ISO 3166-1. It decides which numbers are emergency numbers" example:"DE"`
	State       string   `json:"state,omitempty" maxLength:"100"`
	City        string   `json:"city" maxLength:"100"`
	Postcode    string   `json:"postcode,omitempty" maxLength:"100"`
	Street      string   `json:"street" maxLength:"100"`
	HouseNumber string   `json:"houseNumber,omitempty" maxLength:"100"`
	Floor       string   `json:"floor,omitempty" maxLength:"100"`
	Room        string   `json:"room,omitempty" maxLength:"100"`
	Number      string   `json:"number,omitempty" maxLength:"64" doc:"Caller ID of its emergency calls: an access number of the customer"`
	Networks    []string `json:"networks,omitempty" maxItems:"100" doc:"Only for phones whose requests come from these networks"`
	Users       []string `json:"users,omitempty" maxItems:"1000" doc:"Only for the phones of these SIP users"`
	Default     bool     `json:"default,omitempty" doc:"Also for the phones that match no location"`

	Coordinates *Coordinates `json:"coordinates,omitempty" doc:"Sent beside the address, by routes with pidfLo"`
	LocationID  string       `json:"locationId,omitempty" maxLength:"210" doc:"The carrier's id or URI of the address, for routes with locationIds"`
	EndpointID  string       `json:"endpointId,omitempty" maxLength:"64" doc:"The carrier's id of the callers there, if it needs one"`
}

// Coordinates are a point in degrees (WGS 84).
type Coordinates struct {
	Latitude  float64 `json:"latitude" minimum:"-90" maximum:"90" doc:"Negative in the south" example:"48.1374"`
	Longitude float64 `json:"longitude" minimum:"-180" maximum:"180" doc:"Negative in the west" example:"11.5755"`
}
