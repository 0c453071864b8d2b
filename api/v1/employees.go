package v1

// Employee is a person who signs in, together with its SIP user. One of the two may be absent, as for a lobby phone or a PBX.
type Employee struct {
	ID      string   `json:"id" doc:"That of the person, or else of the SIP user"`
	Name    string   `json:"name"`
	Person  *Person  `json:"person,omitempty"`
	SIPUser *SIPUser `json:"sipUser,omitempty"`
	Shared  bool     `json:"shared,omitempty" doc:"Another person has the SIP user too, so it is not renamed or removed with this one"`

	PhoneSettings *PhoneSettings `json:"phoneSettings,omitempty" doc:"Only in the response that adds an employee without an e-mail address"`
}

// NewEmployee asks for a SIP user with voice mail and, with an e-mail address, for a person who signs in.
type NewEmployee struct {
	Name      string `json:"name" minLength:"1" maxLength:"64" doc:"The SIP username is derived from it" example:"Ann Lee"`
	Email     string `json:"email,omitempty" maxLength:"500" doc:"For signing in, and for voice messages" example:"ann@example.com"`
	Role      string `json:"role,omitempty" enum:"member,receptionist,customer,readonly" doc:"Default: member. Others need an e-mail address"`
	Extension string `json:"extension,omitempty" maxLength:"16" doc:"Default: the next free one" example:"101"`
	Account   string `json:"account,omitempty" maxLength:"255" doc:"The account that pays: id or name. Default: the only one"`
}

// EmployeeEdit changes only the fields that are set.
type EmployeeEdit struct {
	Name      *string `json:"name,omitempty" minLength:"1" maxLength:"64" doc:"The SIP username stays, so phones keep working"`
	Email     *string `json:"email,omitempty" minLength:"3" maxLength:"500" doc:"An employee without a person gets one"`
	Role      *string `json:"role,omitempty" enum:"member,receptionist,customer,readonly" doc:"A change ends the person's sessions"`
	Extension *string `json:"extension,omitempty" maxLength:"16" doc:"An employee without a SIP user gets one, which ends its sessions"`
	Account   string  `json:"account,omitempty" maxLength:"255" doc:"Pays for a new SIP user, and for a member's new rooms: id or name"`
}

// EmployeeDefaults are what a form for a new employee begins with.
type EmployeeDefaults struct {
	Extension string `json:"extension,omitempty" doc:"The next free one. Absent if the operator has reserved the adding of SIP users"`
}
