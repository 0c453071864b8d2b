package store

import "strings"

// Renamed returns a destination, as a phone dials it, after a SIP user has got another name. It may be the user, or a feature code
// with the user, such as *99bob. If the new name is empty, so is the result.
func Renamed(destination, old, name string) (_ string, found bool) {
	code, found := strings.CutSuffix(destination, old)
	switch {
	case !found || code != "" && (strings.Trim(code, "0123456789*#") != "" || !strings.ContainsAny(code, "*#")):
		return destination, false
	case code != "" && strings.Trim(old, "0123456789") == "": // the digits may be the end of any number
		return destination, false
	case name == "":
		return "", true
	}
	return code + name, true
}
