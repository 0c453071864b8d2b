package v1

// Contact is an entry of a customer's phone book.
type Contact struct {
	ID         string `json:"id"`
	CustomerID string `json:"customerId"`
	Name       string `json:"name"`
	Company    string `json:"company,omitempty"`
	Number     string `json:"number,omitempty" doc:"With a plus sign if its country is known" example:"+4989123450"`
	Mobile     string `json:"mobile,omitempty" doc:"Like number"`
}

// AddContact needs a number, a mobile number, or both.
type AddContact struct {
	CustomerID string `json:"customerId,omitempty" maxLength:"255" doc:"Id or name. Default: that of the token"`
	Name       string `json:"name" minLength:"1" maxLength:"100" doc:"Unique within its company"`
	Company    string `json:"company,omitempty" maxLength:"100"`
	Number     string `json:"number,omitempty" maxLength:"64" doc:"In any usual notation" example:"+49 (0)89 12345-0"`
	Mobile     string `json:"mobile,omitempty" maxLength:"64"`
}

// EditContact changes the fields that it has. An empty text clears one.
type EditContact struct {
	Name    *string `json:"name,omitempty" minLength:"1" maxLength:"100"`
	Company *string `json:"company,omitempty" maxLength:"100"`
	Number  *string `json:"number,omitempty" maxLength:"64"`
	Mobile  *string `json:"mobile,omitempty" maxLength:"64"`
}

// BlockedCaller is an entry of the list of those who cannot call a customer's numbers.
type BlockedCaller struct {
	ID         string `json:"id"`
	CustomerID string `json:"customerId"`
	Number     string `json:"number" doc:"A number, a prefix that ends in *, or anonymous" example:"+49900*"`
	Note       string `json:"note,omitempty"`
}

// AddBlockedCaller blocks a caller.
type AddBlockedCaller struct {
	CustomerID string `json:"customerId,omitempty" maxLength:"255" doc:"Id or name. Default: that of the token"`
	Number     string `json:"number" minLength:"1" maxLength:"64" doc:"A number, a prefix that ends in *, or anonymous" example:"+49 900*"`
	Note       string `json:"note,omitempty" maxLength:"100"`
}

// EditBlockedCaller changes the fields that it has.
type EditBlockedCaller struct {
	Number *string `json:"number,omitempty" minLength:"1" maxLength:"64"`
	Note   *string `json:"note,omitempty" maxLength:"100"`
}
