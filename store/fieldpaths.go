package store

import "strings"

// fieldPaths has the API's name for each field that a check of several fields names in words.
var fieldPaths = map[string]string{
	"name": "name", "room name": "name", "group name": "name", "display name": "name", "device name": "name", "name of a location": "name",
	"SIP user name": "username", "e-mail address": "email", "number": "number", "position": "position",
	"application name": "name", "city": "city", "street": "street",
	"account": "account", "customer": "customer", "room": "room", "tariff": "tariff", "product": "product",
	"ring time": "ringSeconds", "park time": "parkSeconds", "longest wait": "maxWaitSeconds", "wrap-up time": "wrapUpSeconds",
	"timeout of the menu": "menu.timeoutSeconds", FallbackField: "fallback",
	"destination when open": "hours.open", "destination when closed": "hours.closed", "destination on holidays": "hours.holiday",
}

// mapPaths is fieldPaths for the entries of maps, whose key follows the words.
var mapPaths = map[string]string{"destination of key ": "menu.choices.", "destination of speed dial ": "speedDials.", "code of ": "codes."}

// FieldPath returns the path in a request of the field that an error names in words, or "" if it is unknown.
func FieldPath(words string) string {
	for prefix, path := range mapPaths {
		if key, found := strings.CutPrefix(words, prefix); found {
			return path + key
		}
	}
	return fieldPaths[words]
}
