package labcommands

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv"
)

// A user takes the lab's database through a failover and a restore. Each loses a customer, which the journal brings back.
func TestTheLabsDatabase(t *testing.T) {
	testenv.Long(t)
	u := newUser(t)
	u.failsWith("name one of the lab's sites", "up", "--replica", "z")
	u.does("up", "--sites", "2", "--nodes", "1", "--replica", "b", "--background")
	u.sees(`db +10.3.0.200 +primary +runs\nb +10.2.0.200 +replica +runs`, "status")
	u.failsWith("take one first", "database", "restore")
	u.failsWith("promote the replica first", "database", "rejoin")

	u.does("exec", "a", "--", u.program, "customers", "add", "Kept")
	u.sees("replica +LAGS", "database", "lag")
	u.does("exec", "a", "--", u.program, "customers", "add", "Lost")
	u.sees("primary +DEAD", "database", "kill")
	u.failsWith("the primary is down", "database", "backup")
	u.sees(`old primary +DEAD\nb .* primary +runs`, "database", "promote")
	u.seesLosses(1)
	u.sees("Lost", "exec", "b", "--", u.program, "customers", "list")
	u.sees("Kept", "exec", "b", "--", u.program, "customers", "list")
	u.sees("old primary +runs", "database", "start")
	u.sees("db .* replica +runs", "database", "rejoin")

	u.sees("The latest backup is of", "database", "backup")
	u.sees("Later", "exec", "b", "--", u.program, "customers", "add", "Later")
	before := strings.Count(u.does(u.logs()...), lossReport)
	u.does("database", "restore")
	u.seesLosses(before + 1)
	u.sees("Later", "exec", "b", "--", u.program, "customers", "list")
	u.goesDown()
}

const lossReport = "database lost commits"

// logs returns the command that prints both nodes' logs. Either may be the only one to report a loss, because each has the other's changes.
func (u *user) logs() []string {
	return []string{"exec", "a", "--", "cat", filepath.Join(u.dir, "a-1.log"), filepath.Join(u.dir, "b-1.log")}
}

// seesLosses waits until the nodes have reported lost commits that often.
func (u *user) seesLosses(count int) {
	u.Helper()
	u.sees(fmt.Sprintf("(?s)(%s.*){%d}", lossReport, count), u.logs()...)
}
