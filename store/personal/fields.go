package personal

import (
	"slices"
	"strings"

	"github.com/google/uuid"
)

// Fields of JSON documents, as plainField writes them.
var (
	// companions say more about the party that another field of their object names.
	companions = strings.Fields("name number user username outside extension note text speaker sipcallid source")
	// bystanders can name somebody who is not the party of their object.
	bystanders = strings.Fields("roomname by")
	// identifying fields can name any party.
	identifying = slices.Concat(strings.Fields("caller called from to contact error detail old new"), bystanders, companions)
	// settings keep their values, even if a user is called "speaker" or an amount has the digits of a number.
	settings = strings.Fields(`role guestrole cause kind type status callstatus state wasstate direction change service step outcome result
		action mode format codec transport strategy period phase language currency costcurrency site homesite node carrier book
		amount balance funds threshold charged cost price perminute connect least reserved reservedconferencing creditlimit`)
)

// plainField returns the same name for callerName, CallerName and caller_name.
func plainField(name string) string { return strings.ToLower(strings.ReplaceAll(name, "_", "")) }

// isSearched reports whether a string in a document can name anybody. Applications add fields of their own, so unknown ones can.
func isSearched(field, value string) bool {
	return value != "" && !slices.Contains(settings, field) && uuid.Validate(value) != nil
}

// content is the type of an audited field. The audit trail stores all values as text, so only a field's name tells its type.
type content int

const (
	// setting is a switch, a role, a limit, an amount or an id. It is never searched.
	setting content = iota
	// attribute describes the entry's object, as its name or extension does. If it equals a username, it still does not mean that user.
	attribute
	// reference is a destination, a user, or a list of them.
	reference
	// remark is text that somebody has typed.
	remark
)

// auditedFields has the last parts of the fields' dotted names. A * is any key of a map. All other fields are settings.
var auditedFields = map[content][]string{
	attribute: strings.Fields(`name company extension device identity customername accountname callername fromname displayname
		city postcode street housenumber floor room latitude longitude locationid endpointid networks codespace`),
	reference: strings.Fields(`username user users sipuser sipuserid email owner members listeners frontdesk agent startedby stoppedby
		number numbers from to caller called callerid party parties contact target destination dial transfer sipuri uri referto calls
		always busy noanswer unregistered mobile fallback hours.open hours.closed hours.holiday speeddials.* choices.*
		to.name target.name roomname`),
	remark: strings.Fields("reason note text message description title label subject words warnings search q"),
}

// contentOf returns the type of a field in the audit entries of a kind of object.
func contentOf(kind, field string) content {
	path := strings.Split("."+plainField(field), ".")
	parent, last := path[len(path)-2], path[len(path)-1]
	switch {
	case kind == "account" && field == "calls.to", parent == "loggedin":
		return setting
	case kind == "carrier" && (last == "username" || last == "fromuser"), kind == "number" && last == "number":
		return attribute
	}
	for _, name := range []string{parent + "." + last, parent + ".*", last} {
		for c, names := range auditedFields {
			if slices.Contains(names, name) {
				return c
			}
		}
	}
	return setting
}
