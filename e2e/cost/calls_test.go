package cost

import (
	"context"
	"database/sql"
	"fmt"
	"net/netip"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
	_ "modernc.org/sqlite"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/kamailio"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tools"
)

const (
	number   = "4930100"
	callRate = 15 // a second
	// aftermath is how long a server gets for the work that follows its start, or the last call.
	aftermath = 2 * time.Second
)

// calling is a load of short calls without audio, from SIPp to SIPp.
type calling struct {
	calls   int
	sippCPU int
	callee  string
}

func TestTwoPartyCalls(t *testing.T) {
	testenv.Long(t)
	tools.Need(t, tools.SIPp, tools.Kamailio, tools.RTPEngine)
	programs := programs(t) // built with all CPUs
	c := calling{calls: size(t, "CONCLAVE_CALLS", callRate), sippCPU: keepToOneCPU(t)}
	_, c.callee = c.startSIPp(t, "uas", "")
	t.Run("peer", func(t *testing.T) {
		address := loopback.Address(loopback.Ports(t, 1))
		pids := kamailio.StartAnchor(t, netip.MustParseAddrPort(address), netip.MustParseAddrPort(c.callee))
		time.Sleep(aftermath)
		c.measure(t, "peer", address, pids...)
	})
	for name, program := range programs {
		t.Run(name, func(t *testing.T) { c.throughNode(t, name, program) })
	}
}

func (c calling) throughNode(t *testing.T, name, program string) {
	n := node.Start(t, node.Options{Path: program, RTPPorts: 500})
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	must(t, n.WaitReady(ctx))
	for _, command := range []string{
		"accounts top-up conf1234 100000",
		"numbers add " + number + " --account conf1234 --forward sip:pbx@" + c.callee,
	} {
		_, err := n.Command(ctx, strings.Fields(command)...)
		must(t, err)
	}
	time.Sleep(aftermath)
	before := countRows(t, n)
	c.measure(t, name, n.SIP(), n.PID())
	must(t, n.Stop(ctx)) // so that no record still waits in its journal
	total := 0
	for table, rows := range countRows(t, n) {
		if grown := rows - before[table]; grown > 0 {
			t.Logf("%s has %d more rows", table, grown)
			total += grown
		}
	}
	record(t, name+" rows", float64(total)/float64(c.calls), "per call")
}

// measure makes the calls through a server, and records the CPU time of its processes.
func (c calling) measure(t *testing.T, name, address string, pids ...int) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Duration(c.calls/callRate)*time.Second+time.Minute)
	defer cancel()
	before := cpuTime(t, pids)
	caller, _ := c.startSIPp(t, "uac", fmt.Sprintf("-s %s -r %d -m %d -d 200 %s", number, callRate, c.calls, address))
	if code, err := caller.Wait(ctx); code != 0 || err != nil {
		t.Fatalf("calls have failed: SIPp ended with code %d (%v)", code, err)
	}
	time.Sleep(aftermath)
	record(t, name+" CPU", float64((cpuTime(t, pids)-before).Microseconds())/float64(c.calls), "µs per call")
}

// startSIPp runs a built-in scenario. Those of package sipp would write traces, and share the server's CPU.
func (c calling) startSIPp(t *testing.T, scenario, args string) (_ *process.Process, address string) {
	port := loopback.Ports(t, 1)
	args = fmt.Sprintf("-c %d %s -sn %s -nostdin -i 127.0.0.1 -p %d -mp %d %s",
		c.sippCPU, tools.SIPp.Program, scenario, port, loopback.Ports(t, 4), args)
	return process.Start(t, process.Command{Name: scenario, Path: "taskset", Args: strings.Fields(args)}), loopback.Address(port)
}

// keepToOneCPU pins this process until the test ends, and with it the servers that it starts. It returns another CPU, if there is one.
func keepToOneCPU(t *testing.T) (other int) {
	var all, first unix.CPUSet
	must(t, unix.SchedGetaffinity(0, &all))
	var cpus []int
	for cpu := 0; len(cpus) < all.Count(); cpu++ {
		if all.IsSet(cpu) {
			cpus = append(cpus, cpu)
		}
	}
	first.Set(cpus[0])
	must(t, process.Pin(first))
	t.Cleanup(func() { must(t, process.Pin(all)) })
	return cpus[len(cpus)-1]
}

// countRows returns the size of each table of a node's SQLite file.
func countRows(t *testing.T, n *node.Node) map[string]int {
	db, err := sql.Open("sqlite", "file:"+filepath.Join(n.DataDir(), "conclave.db")+"?mode=ro&_pragma=busy_timeout(10000)")
	must(t, err)
	defer db.Close()
	var tables string
	must(t, db.QueryRow("SELECT group_concat(name) FROM sqlite_schema WHERE type = 'table'").Scan(&tables))
	counts := map[string]int{}
	for table := range strings.SplitSeq(tables, ",") {
		var rows int
		must(t, db.QueryRow("SELECT count(*) FROM "+strconv.Quote(table)).Scan(&rows))
		counts[table] = rows
	}
	return counts
}
