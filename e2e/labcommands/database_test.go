package labcommands

import (
	"testing"

	"github.com/conclave-voice/conclave/testenv"
)

// A user takes the lab's database through a failover and a restore. A customer shows which commits it has.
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
	add := func(name string) { u.sees(name, "exec", "b", "--", u.program, "customers", "add", name) } // fails if the name is taken
	add("Lost")
	u.sees("Kept", "exec", "b", "--", u.program, "customers", "list")
	u.sees("old primary +runs", "database", "start")
	u.sees("db .* replica +runs", "database", "rejoin")

	u.sees("The latest backup is of", "database", "backup")
	add("Later")
	u.does("database", "restore")
	add("Later")
	u.goesDown()
}
