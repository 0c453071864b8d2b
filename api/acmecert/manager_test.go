package acmecert

import (
	"bytes"
	"errors"
	"io/fs"
	"testing"
)

func TestNewNodeGetsTheCertificate(t *testing.T) {
	c := newCluster(t)
	pem := c.certificate()
	first := c.node("first", pem)
	for orders, key := range []string{"first", "rotated"} {
		c.keys.Store(key)
		c.expect("only a rotation causes an order", orders, newAccountPath, first)
		next := c.node("next", nil)
		c.expect("at a new node", 0, newAccountPath, next)
		if !bytes.Equal(next.config.load().current.pem, pem) {
			t.Errorf("with the %s key, it is not on the new node's disk", key)
		}
		if next.Overdue() != (key == "rotated") {
			t.Errorf("with the %s key, overdue is %v", key, next.Overdue())
		}
	}
	stored, err := first.config.Database.Get(t.Context(), first.config.item())
	if err != nil || bytes.Contains(stored, []byte("PRIVATE KEY")) {
		t.Errorf("the database has %q, %v", stored, err)
	}
	other := first.config.Domain
	other.Directory += "/other"
	if other.Saved() != nil {
		t.Error("it outlasts a change of the CA")
	}
}

func TestPlantedChallengeIsIgnored(t *testing.T) {
	c := newCluster(t)
	m := c.node("a", nil)
	challenge := []byte(`{"identifier": {"type": "dns", "value": "` + testName + `"}, "keyAuthorization": "a.b"}`)
	c.must(m.config.Database.Put(t.Context(), m.config.challengeItem(), challenge))
	if _, err := m.proof(t.Context()); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("without encryption: %v", err)
	}
	c.must(m.storage.store(t.Context(), m.config.challengeItem(), challenge))
	_, err := m.proof(t.Context())
	c.must(err)
	c.keys.Store("rotated")
	if _, err := m.proof(t.Context()); err == nil {
		t.Error("it answers a challenge with a retired key")
	}
}

func TestItemsHaveTheNamesOfOlderNodes(t *testing.T) {
	for directory, folder := range map[string]string{
		LetsEncrypt:                              "acme/acme-v02.api.letsencrypt.org-directory",
		"https://CA.example.test:9000/acme/a+b/": "acme/ca.example.test-9000-acme-a_plus_b",
		"https://[2001:db8::1]/":                 "acme/2001-db8--1",
	} {
		d := Domain{Name: testName, Directory: directory}
		got := [...]string{d.accountItem(), d.accountKeyItem(), d.challengeItem()}
		want := [...]string{folder + "/users/default/default.json", folder + "/users/default/default.key",
			folder + "/challenge_tokens/meet.example.test.json"}
		if got != want {
			t.Errorf("%q instead of %q", got, want)
		}
	}
}
