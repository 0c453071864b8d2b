package v1

// NumberDestination is the part of a customer's phone system that a number leads to.
type NumberDestination struct {
	Kind string `json:"kind" enum:"user,ring,queue,hours,menu,room,none" doc:"none: not chosen yet, or removed. Calls are refused"`
	ID   string `json:"id,omitempty" doc:"The user's username, or the id of the group or room"`
	Name string `json:"name,omitempty" doc:"As people know it"`
}

// PutNumberDestination has exactly one of its fields.
type PutNumberDestination struct {
	User  string `json:"user,omitempty" maxLength:"255" doc:"Username or extension"`
	Group string `json:"group,omitempty" maxLength:"255" doc:"A ring group, a queue, opening hours or a menu: id, name or extension"`
	Room  string `json:"room,omitempty" maxLength:"255" doc:"Id or name of a room of the number's account. Callers join without a code"`
	None  bool   `json:"none,omitempty" doc:"Calls are refused"`

	CallerID bool `json:"callerId,omitempty" doc:"Also make the number the caller ID of the account that pays for it"`
}
