package store

import (
	"context"
	"time"
)

// Draft is a view of the store that collects changes in memory: see [Store.Draft]. Its methods have the contracts of
// the Store's, and its reads see its writes. The ids of what it creates must be new.
type Draft interface {
	NameLister
	PhoneBookEditor
	Names(ctx context.Context, ids []string) (map[string]string, error)
	TariffNamed(ctx context.Context, idOrName string) (Tariff, error)
	ProductNamed(ctx context.Context, idOrName string) (Product, error)
	ListCarriers(ctx context.Context, p Page) ([]Carrier, error)
	Application(ctx context.Context, s Scope, idOrName string) (Program, error)
	ListConferences(ctx context.Context, s Scope, room RoomID, ended bool, p Page) ([]Conference, error)

	Customer(ctx context.Context, s Scope, id CustomerID) (Customer, error)
	CustomersNamed(ctx context.Context, s Scope, name string) ([]Customer, error)
	CreateCustomer(ctx context.Context, c Customer) error
	RenameCustomer(ctx context.Context, id CustomerID, name string) (Customer, error)
	// SetDomain sets or clears a customer's SIP domain. It returns ErrConflict while the old one has users.
	SetDomain(ctx context.Context, id CustomerID, domain string) (Customer, error)
	// BlockCustomer blocks a customer and all its accounts, and ends their calls. With an empty by it lifts that block. Accounts that
	// are blocked on their own stay so.
	BlockCustomer(ctx context.Context, id CustomerID, by Blocker) (Customer, error)

	Account(ctx context.Context, s Scope, id AccountID) (Account, error)
	AccountByName(ctx context.Context, s Scope, name string) (Account, error)
	CreateAccount(ctx context.Context, a Account, author string) error
	EditAccount(ctx context.Context, s Scope, id AccountID, e AccountEdit) (Account, error)

	Room(ctx context.Context, s Scope, id RoomID) (Room, error)
	// RoomsNamed lists the first page only.
	RoomsNamed(ctx context.Context, s Scope, name string, p Page) ([]Room, error)
	// ChooseCodes counts a guess whether or not the draft is saved.
	ChooseCodes(ctx context.Context, s Scope, r Room, at time.Time) error
	CreateRoom(ctx context.Context, r Room, codeDigits int) (Room, error)
	UpdateRoom(ctx context.Context, s Scope, r Room) (Room, error)
	RoomOwners

	AccessNumber(ctx context.Context, s Scope, id AccessNumberID) (AccessNumber, error)
	AccessNumberByNumber(ctx context.Context, number string) (AccessNumber, error)
	// CodeSpaces does not see the draft's changes to numbers.
	CodeSpaces(ctx context.Context, c CustomerID, space string) ([]string, error)
	CreateAccessNumber(ctx context.Context, n AccessNumber) error
	// UpdateAccessNumber does not see the draft's changes to rooms.
	UpdateAccessNumber(ctx context.Context, n AccessNumber) error
	DeleteAccessNumber(ctx context.Context, id AccessNumberID) error

	SIPUser(ctx context.Context, realm, username string) (SIPUser, error)
	PutSIPUser(ctx context.Context, u SIPUser) error
	RenameSIPUser(ctx context.Context, username string, u SIPUser) error
	DeleteSIPUser(ctx context.Context, realm, username string) error
	// WritePerson sets a function that creates, edits or deletes one person, in the transaction that saves the draft. It may run several
	// times, and its error saves nothing. The draft's reads do not see its write.
	WritePerson(write func(People) error)
	// RenameGroup replaces a group by one with another name, and has the references to it follow. realm is that of its SIP address.
	RenameGroup(ctx context.Context, realm string, g Group) error
}
