package sites

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/lab"
)

// A site is cut off from the other one and from the database. Its users still see and write to one another, and a message to a user
// at the other site arrives after the repair, without a new registration.
func TestMessagesAtASiteThatIsCutOff(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	w := newWorld(t, 1, 1)
	const password = "correct-horse"
	users, row := filepath.Join(t.TempDir(), "users.csv"), ",lab,"+password+"\n"
	w.must(os.WriteFile(users, []byte("username,account,password\nann"+row+"bob"+row+"cat"+row), 0o600))
	w.do("beta-1", "users", "import", users)
	register := func(user, at string) *caller.Line {
		node := w.process(at)
		phone, err := w.Phone(node.Site)
		w.must(err)
		line, err := phone.Register(w.ctx, caller.Account{Server: node.At(lab.SIPPort), User: user, Password: password})
		w.must(err)
		return line
	}
	ann, bob, cat := register("ann", "alpha-1"), register("bob", "beta-1"), register("cat", "beta-1")
	is := func(user, status string) {
		w.Helper()
		w.until(user+" is "+status, func() bool { return strings.Contains(w.do("beta-1", "presence", "show", user), status) })
	}
	is("ann", "available")
	w.must(bob.Text(w.ctx, "ann", "before", 200))

	w.awaitReplica("beta-1")
	w.cut("alpha", "beta")
	w.cut("beta", "db")
	is("ann", "offline")
	is("cat", "available")
	w.must(bob.Text(w.ctx, "cat", "within the site", 200), bob.Text(w.ctx, "ann", "one", 202), bob.Text(w.ctx, "ann", "two", 202))
	w.must(cat.Unregister(w.ctx))
	is("cat", "offline")

	w.heal("alpha", "beta")
	is("ann", "available")
	w.until("ann has the messages", func() bool { return len(ann.Messages()) >= 3 })
	if got := ann.Messages(); len(got) != 3 || got[1].Text != "one" || got[2].Text != "two" {
		t.Errorf("ann has %+v", got)
	}
}
