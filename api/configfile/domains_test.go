package configfile_test

import (
	"strings"
	"testing"
)

func TestUsersInDomainsHaveLocalNames(t *testing.T) {
	t.Parallel()
	n := newNode(t)
	files := file(`
tariffs: [{name: Retail, currency: USD}]
customers:
  - name: Acme
    domain: Acme.Example.com
    accounts: [{name: acme, tariff: Retail}]
    sip-users: [{username: 101, mailbox-listeners: [102]}, {username: 102, realm: acme.example.com}]
    groups: [{name: Sales, members: [101, 102]}]
    numbers: [{number: "+49895550200", forwarding: {contact: "sip:101@acme.example.com", account: acme}}]
    people: [{email: ann@example.net, name: Ann, role: member, sip-user: 101}]
    office: {emergency: {front-desk: [101]}}
  - name: Bolt
    domain: bolt.example.com
    accounts: [{name: bolt, tariff: Retail}]
    sip-users: [{username: 101}]`)
	n.apply(files)
	n.wantChanges(n.diff(files, prune))
	for _, want := range []string{"username: 101@acme.example.com", "username: 101@bolt.example.com", "sip:101@conclave"} {
		if !strings.Contains(n.exported(), want) {
			t.Errorf("the export lacks %s:\n%s", want, n.exported())
		}
	}
}
