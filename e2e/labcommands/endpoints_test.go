package labcommands

import (
	"testing"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// A user calls with each kind of endpoint from the public location, and cuts that off from one site.
func TestEndpointsAtThePublicLocation(t *testing.T) {
	testenv.Long(t)
	tools.Need(t, tools.Nftables)
	u := newUser(t)
	u.does("up", "--sites", "2", "--nodes", "1", "--background")
	u.sees(`inet 192\.168\.4\.2/24`, "exec", "public", "--endpoint", "nat", "--", "ip", "-4", "address")
	u.sees(`inet 10\.4\.0\.201/16`, "exec", "public", "ip", "-4", "address")
	u.sees("b-1", "exec", "--endpoint", "nat", "public", "--", u.program, "nodes", "list")
	u.failsWith("does not allow b-1: call a-1", "call", "--site", "public", "--endpoint", "trunk", "--node", "b-1", "--code", "123456")

	atB := u.opens("call", "--site", "public", "--node", "b-1", "--code", "123456", "--tone", "420")
	for _, kind := range endpoint.Kinds() {
		c := u.opens("call", "--site", "public", "--endpoint", string(kind), "--code", "123456", "--tone", "700")
		c.shows("hears 420 Hz")
		c.interrupted()
	}
	inside := u.opens("call", "--site", "a", "--endpoint", "nat", "--code", "123456", "--tone", "700")
	atA := u.opens("call", "--site", "public", "--endpoint", "tls", "--code", "123456", "--tone", "1010")
	atA.shows("hears 700 Hz")
	u.does("cut", "a", "public")
	atA.shows("has no audio at all")
	u.sees(`public-420 +b-1 .* 420 Hz +700 Hz\n`, "status")
	u.does("heal")
	atA.shows("has audio again")
	for _, c := range []*terminal{atA, atB, inside} {
		c.interrupted()
	}
	u.goesDown()
}
