package v1

// Menu lets callers choose a destination. Those who do not choose go to the group's fallback.
type Menu struct {
	Greeting       string            `json:"greeting" doc:"The name of a prompt of the customer" example:"custom-main"`
	Choices        map[string]string `json:"choices,omitempty" doc:"The destination of each key. Absent: the menu is an announcement"`
	TimeoutSeconds int               `json:"timeoutSeconds" doc:"The wait for a key after the greeting"`
}

// MenuEdit changes what is given and leaves the rest.
type MenuEdit struct {
	Greeting       *string           `json:"greeting,omitempty" maxLength:"64" doc:"An uploaded prompt, custom-NAME; required for a new menu"`
	Choices        map[string]string `json:"choices,omitempty" maxProperties:"12" doc:"Destinations of 0 to 9, * and #; empty removes one"`
	TimeoutSeconds *int              `json:"timeoutSeconds,omitempty" minimum:"0" maximum:"60" doc:"0: the default, 5"`
}
