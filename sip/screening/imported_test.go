package screening

import (
	"testing"

	"github.com/conclave-voice/conclave/store"
)

func TestImportedHashServesOnlyMD5(t *testing.T) {
	c, _ := newChallenger(t, 100)
	users, bob := newUsers(), store.SIPUser{Username: "bob", Realm: realm}
	hash, _ := HA1("bob", realm, password)
	bob.HA1MD5, bob.HA1SHA256 = ImportedHA1(bob, hash)
	users.users["bob"] = bob
	sha256, md5 := c.Challenges(source, false)[0], c.Challenges(source, false)[1]
	for i, step := range []struct {
		challenge, user, password string
		want                      Outcome
	}{
		{sha256, "bob", password, Wrong}, {md5, "bob", "a guess", Wrong}, {md5, "bob", password, Accepted},
	} {
		v := verify(t, c, invite(newClient(t, step.challenge, step.user, step.password).answer(called).String()), users)
		if v.Outcome != step.want {
			t.Errorf("step %d: %v, want %v", i, v.Outcome, step.want)
		}
	}
	if _, other := ImportedHA1(users.users["alice"], hash); other == bob.HA1SHA256 {
		t.Error("two users with one hash would be revoked together")
	}
}
