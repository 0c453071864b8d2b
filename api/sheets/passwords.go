package sheets

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/spreadsheet"
)

const (
	// minPassword is as in v1.PutSIPUser.
	minPassword = 8
	hashHeading = "password hash"
	// asteriskRealm is the default of both its SIP channel drivers.
	asteriskRealm = "asterisk"
)

// chooseCredential leaves a row either its password or its hash. The password is better, because it serves any realm and algorithm.
//
// A hash does not show which name and realm it was made for. So it is sent with those of the file, and the API refuses it if the user
// gets others.
func (p *plan) chooseCredential(cells map[string]string, line int) {
	realm := cmp.Or(cells["realm"], p.options.HashRealm, cells["domain"])
	if p.fromAsterisk {
		realm = cmp.Or(cells["realm"], p.options.HashRealm, asteriskRealm)
	}
	hash, length := cells[hashHeading], utf8.RuneCountInString(cells["password"])
	if p.fromAsterisk || hash != "" { // the realm is that of the old system
		delete(cells, "realm")
	}
	switch {
	case length == 0:
	case length >= minPassword && hash != "":
		delete(cells, hashHeading)
		p.remarks.add("hashes beside passwords are not read", line)
		return
	case length < minPassword && hash != "":
		delete(cells, "password")
		p.remarks.add(fmt.Sprintf("passwords of fewer than %d characters stay valid by their hashes; change them soon", minPassword), line)
	case length < minPassword && p.foreign != nil:
		delete(cells, "password")
		p.remarks.add(fmt.Sprintf("passwords of fewer than %d characters are not read", minPassword), line)
	}
	if hash != "" && !strings.Contains(hash, ":") {
		user := store.SIPUser{Username: cells["username"]}
		cells[hashHeading] = user.LocalName() + ":" + cmp.Or(realm, user.Domain()) + ":" + hash
	}
}

// generatePassword gives one to a new user whose row has no credential.
func (p *plan) generatePassword(s *step) {
	if s.body["password"] == nil && s.body["passwordHash"] == nil {
		s.generated = p.newPassword()
		s.body["password"] = s.generated
		p.remarks.add("new users without a password get a generated one, which the import shows once", s.number)
	}
}

// passwordFile returns the generated passwords as CSV, or nothing if there are none.
func (p *plan) passwordFile() string {
	rows := [][]string{{"username", "domain", "name", "password"}}
	for _, s := range p.steps {
		if s.generated == "" {
			continue
		}
		user := store.SIPUser{Username: s.Name()}
		row := []string{user.LocalName(), user.Domain(), s.Cell("name"), s.generated}
		for i := range row {
			row[i] = spreadsheet.Escape(row[i])
		}
		rows = append(rows, row)
	}
	if len(rows) == 1 {
		return ""
	}
	var file strings.Builder
	_ = csv.NewWriter(&file).WriteAll(rows) // a Builder does not fail
	return file.String()
}
