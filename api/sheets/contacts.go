package sheets

import (
	"cmp"
	"strings"

	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/store"
)

// Address books export a name in these two columns.
const firstName, lastName = "first name", "last name"

// Contacts is the spreadsheet of the phone book.
var Contacts = Kind{Name: "contacts", singular: "contact", aliases: contactAliases,
	columns: append(columnsOf(fields.Contacts), column{heading: firstName}, column{heading: lastName})}

// contactAliases has the headings of Outlook, Google Contacts and 3CX, and the usual ones in the portal's languages.
var contactAliases = map[string]string{
	"fullname": "name", "displayname": "name",
	"givenname": firstName, "vorname": firstName, "nombre": firstName,
	"familyname": lastName, "surname": lastName, "nachname": lastName, "apellido": lastName, "apellidos": lastName,
	"companyname": "company", "organization": "company", "organizationname": "company", "organization1name": "company",
	"firma": "company", "empresa": "company",
	"phone": "number", "phonenumber": "number", "telephone": "number", "tel": "number", "business": "number", "businessphone": "number",
	"workphone": "number", "telefon": "number", "telefonnummer": "number", "rufnummer": "number",
	"telefongeschäftlich": "number", "teléfono": "number",
	"mobilephone": "mobile", "mobilenumber": "mobile", "cell": "mobile", "cellphone": "mobile",
	"mobil": "mobile", "mobiltelefon": "mobile", "handy": "mobile", "móvil": "mobile",
}

func (k Kind) hasContacts() bool { return k.Name == fields.Contacts.Name }

// lacksNumbers reports whether a row is left out with a warning. Address books have many entries with only an e-mail address.
func (p *plan) lacksNumbers(l Row) bool {
	return p.kind.hasContacts() && l.Cell("number")+l.Cell("mobile")+l.Cell("id") == ""
}

// tidyContact gives a row its name and company as they would be stored.
func (p *plan) tidyContact(cells map[string]string) {
	name, first := cmp.Or(cells["name"], cells[lastName]), cells[firstName]
	if !strings.Contains(" "+strings.ReplaceAll(name, ",", " ")+" ", " "+first+" ") { // "Name" may be the full name or the last name
		name = strings.TrimSpace(first + " " + name)
	}
	if name == "" && cells["id"] == "" {
		name = cells["company"]
	}
	for heading, text := range map[string]string{"name": name, "company": cells["company"]} {
		clean, _ := store.CleanName(text) // the row's request reports an error
		cells[heading] = cmp.Or(clean, text)
	}
	if name != "" {
		cells["customer"] = cmp.Or(cells["customer"], p.customer)
	}
}
