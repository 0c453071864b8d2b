package lookup

import (
	"github.com/conclave-voice/conclave/store"
)

// InAccount is an account in a path.
type InAccount struct {
	Account string `path:"account" maxLength:"255" doc:"Id or name" example:"conf1234"`
}

func (in InAccount) IDOrName() string { return in.Account }

// InCustomer is a customer in a path.
type InCustomer struct {
	Customer string `path:"customer" maxLength:"255" doc:"Id or name" example:"Acme"`
}

func (in InCustomer) IDOrName() string { return in.Customer }

// InRoom is a room in a path.
type InRoom struct {
	Room string `path:"room" maxLength:"64" doc:"Id"`
}

func (in InRoom) ID() store.RoomID { return store.RoomID(in.Room) }

// InUser is a SIP user in a path.
type InUser struct {
	Username string `path:"username" maxLength:"128" pattern:"^[A-Za-z0-9._~!$&'()*+,;=-]+(@[A-Za-z0-9.-]+)?$" patternDescription:"characters that need no escaping in a SIP URI" doc:"In a SIP domain: NAME@DOMAIN, or with its customer's token just NAME" example:"alice"`
}

// InRealm selects a SIP user's realm.
type InRealm struct {
	Realm string `query:"realm" maxLength:"128" doc:"Default: the node's realm"`
}
