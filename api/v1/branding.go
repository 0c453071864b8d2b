package v1

// Branding is the name, logo and colour of the operator or of a customer.
type Branding struct {
	CustomerID   string `json:"customerId,omitempty" doc:"Absent for the operator's branding"`
	CustomerName string `json:"customerName,omitempty"`
	Name         string `json:"name" doc:"Empty if it is not set"`
	Colour       string `json:"colour" example:"#1d4ed8" doc:"Empty if it is not set"`
	Logo         string `json:"logo,omitempty" doc:"Path of the PNG image, which needs no token. Absent if there is none"`
}

// BrandingEdit changes the fields that it has. An empty string removes a field.
type BrandingEdit struct {
	Name   *string `json:"name,omitempty" maxLength:"60"`
	Colour *string `json:"colour,omitempty" maxLength:"32" example:"#1d4ed8" doc:"In hexadecimal. Pages adjust its lightness for contrast"`
}
