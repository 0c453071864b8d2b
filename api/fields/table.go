package fields

import "reflect"

// Table describes the fields of one resource.
type Table struct {
	// Name is the plural that URLs use, such as "sip-users".
	Name string
	// View is a value of the type that responses have. Requests are values of the types that add or change the resource.
	View     any
	Requests []any
	// Fields are in the order of the spreadsheet's columns, and of the inputs within a section of the portal. New ones go to the end.
	Fields []Field
}

// All returns the tables of the whole catalogue.
func All() []Table {
	return []Table{
		Customers, Accounts, Tariffs, Rates, Products, Carriers, Routes, CallRules, Numbers, Callbacks, CallLinks, Rooms,
		SIPUsers, Devices, CallForwarding, SpeedDials, Offices, Groups, PushGateways, Applications, Webhooks, People, Tokens, Branding, Retention, Holds,
		Contacts, BlockedCallers,
	}
}

// Writable reports whether a request can set a field.
func (t Table) Writable(f Field) bool {
	for _, request := range t.Requests {
		if f.TypeIn(request) != nil {
			return t.Tag(f, "readOnly") == ""
		}
	}
	return false
}

// Readable reports whether responses show a field.
func (t Table) Readable(f Field) bool {
	_, found := lookUp(reflect.TypeOf(t.View), f.ViewPath())
	return found
}

// Tag returns a struct tag of a field, such as "maximum" or "enum", from the last request that has it. It is empty if none has.
func (t Table) Tag(f Field, name string) (value string) {
	for _, request := range t.Requests {
		if member, _ := lookUp(reflect.TypeOf(request), f.Path); member.Tag.Get(name) != "" {
			value = member.Tag.Get(name)
		}
	}
	return value
}
