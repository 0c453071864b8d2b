package main

import (
	"fmt"
	"strings"

	"github.com/conclave-voice/conclave/testenv/released"
)

// The packages that have the loads.
const (
	tool  = "./testenv/load/conclave-load"
	e2e   = "./e2e"
	sites = "./e2e/sites"
	cost  = "./e2e/cost"
)

// section is a table of BENCHMARKS.md, whose text states the sizes of the loads.
type section struct {
	name  string
	loads []load
	table string // Markdown with placeholders
}

// load is a command of the tool, or a test.
type load struct {
	name, pkg       string
	run             string // the tool's arguments, or the test's pattern
	size, smokeSize string // further arguments, or the test's environment
}

func hold(name, flags, size string) load {
	return load{name, tool, "hold --listen 0 " + flags, "--for 6s " + size, "--for 2s --callers 16"}
}

func test(name, pkg, pattern string) load { return load{name: name, pkg: pkg, run: pattern} }

// row is a line of a table, with a load's name in place of each @.
func row(title, cells, load string) string {
	return "\n| " + title + " | " + strings.ReplaceAll(cells, "@", load) + " |"
}

const (
	heldCells = "{@.callers} | {@.bad} | {@.CPU} | {@.CPU / @.bare} | {@.tool}"
	fullCells = "{@.admitted} | {@.bad when full} | " + heldCells
)

// costRow compares a figure of the release with the same one of this build.
func costRow(title, figure, goal string) string {
	release, build := strings.ReplaceAll(figure, "@", "release"), strings.ReplaceAll(figure, "@", "build")
	return fmt.Sprintf("\n| %s | {%[2]s} | {%[3]s} | {%[3]s / %[2]s} | %[4]s |", title, release, build, goal)
}

var sections = []section{
	{"cost", []load{
		{"idle", cost, "^TestIdleCluster$", "CONCLAVE_IDLE_SECONDS=20", "CONCLAVE_IDLE_SECONDS=2"},
		{"calls", cost, "^TestTwoPartyCalls$", "CONCLAVE_CALLS=300", "CONCLAVE_CALLS=15"},
		test("delay", e2e, "^TestMouthToEarBesideTheRelease$"),
	}, `
| | ` + "`" + released.Floor + "`" + ` | this build | ratio | goal |
|---|---|---|---|---|` +
		costRow("CPU of an idle node in a cluster, % of a core", "idle.@", "ratio 0.25, at most 0.5") +
		costRow("CPU of a two-party call, µs", "calls.@ CPU", "ratio at most 0.6, or the next row") +
		row("the same, times Kamailio with rtpengine",
			"{@.release CPU / @.peer CPU} | {@.build CPU / @.peer CPU} | | 1.5, at most 2.7", "calls") +
		costRow("rows that it adds", "calls.@ rows", "8, at most 20") +
		costRow("mouth to ear between two nodes of a site, ms", "delay.@, mean", "50, at most 65") +
		costRow("the same in the slower direction", "delay.@, slower", "at most 65")},

	// More callers dial than a core carries. The rates are low, because call setup takes CPU time too.
	{"capacity", []load{
		hold("g711", "--fill 30s", "--rate 100 --callers 2600"),
		hold("janus", "--janus", "--callers 200"),
		hold("srtp", "--fill 25s --srtp", "--rate 80 --callers 2000"),
		hold("g722", "--fill 25s --codecs G722 --speakers 1", "--rate 70 --callers 1750"),
		hold("opus", "--fill 25s --codecs opus-browser --speakers 1 --srtp", "--rate 28 --callers 700"),
		hold("room", "--fill 25s --room-size one --speakers 5 --others noise", "--rate 80 --callers 2000"),
	}, `
| callers | admitted | bad, % | held | bad, % | CPU per caller, µs/s | times the bare loop | callers late, ms |
|---|---|---|---|---|---|---|---|` +
		row("G.711", fullCells, "g711") +
		row("G.711 with SRTP", fullCells, "srtp") +
		row("G.722", fullCells, "g722") +
		row("Opus with SRTP", fullCells, "opus") +
		row("G.711 in one room", fullCells, "room") +
		row("Janus, G.711", "| | "+heldCells, "janus") + `

CPU time per G.711 caller, as a multiple of Janus's: {g711.CPU / janus.CPU}. Memory per held caller, in kB: {g711.memory}.`},

	{"pairs", []load{
		hold("conclave", "--codecs G722 --room-size 2 --auto-gain=false --fill 20s", "--rate 150 --callers 600"),
		hold("rtpengine", "--codecs G722 --room-size 2 --rtpengine", "--callers 600"),
	}, `
| | callers | bad, % | CPU per caller, µs/s | times the bare loop | callers late, ms |
|---|---|---|---|---|---|` +
		row("Conclave", heldCells, "conclave") +
		row("rtpengine", heldCells, "rtpengine") + `
| ratio | | | {conclave.CPU / rtpengine.CPU} | | |`},

	{"setup", []load{
		{"sqlite", tool, "burst --rate 200", "--callers 500", "--callers 8"},
		{"postgres", tool, "burst --rate 200 --store postgres --round-trip 80ms", "--callers 500", "--callers 8"},
	}, `
| database | answered | the last is in after, s | bad packets then, % |
|---|---|---|---|
| SQLite | {sqlite.answered} | {sqlite.last} | {sqlite.bad} |
| PostgreSQL at 80 ms | {postgres.answered} | {postgres.last} | {postgres.bad} |`},

	{"failover", []load{
		test("ingress", sites, "^TestIngressIsKilled$"),
		test("address", sites, "^TestSurvivalAtServiceAddresses$/^kill$"),
		test("standby", sites, "^TestStandbyOfTwoSites$/^killed$"),
		test("partition", sites, "^TestHomeSiteIsCutOff$"),
	}, `
| event | measured until | time, s | goal, s |
|---|---|---|---|` +
		row("a call's ingress is killed | its caller and one at the other site hear each other",
			"{@.ingress killed: its callers and the others hear each other} | 3", "ingress") +
		row("an ingress with a service address is killed | the last UDP caller, also behind a NAT, is heard again",
			"{@.killed: the last call is heard again} | 5", "address") +
		row("a site with a standby site is killed | its last caller is heard again",
			"{@.killed: the last call is heard again} | 10", "standby") +
		row("a room's home site is partitioned | its callers at the other site hear each other",
			"{@.home site cut: its callers elsewhere do not hear each other for} | 0", "partition") +
		row("the partition heals | the home site hears them",
			"{@.healed: the home site hears the other} | 3", "partition") +
		row("a caller dials and enters 8 digits | it hears the room",
			"{@.the home site is there: a new caller of another hears the room} |", "partition") +
		row("the same during the partition | it hears the local conference",
			"{@.home site cut: a new caller hears the local conference} | 2 more", "partition")},

	{"delay", []load{
		test("mixed", e2e, "^TestMouthToEar$"),
		test("forwarded", e2e, "^TestMouthToEarForwarded$"),
	}, `
| audio | mouth to ear, ms |
|---|---|
| a conference at one node | {mixed.one node} |
| across two nodes | {mixed.two nodes} |
| across two sites | {mixed.two sites} |
| a call of two without transcoding, at one node (goal: 10) | {forwarded.one node, forwarded} |`},

	{"video", []load{
		{"vp8", tool, "video --janus", "--rooms 15 --for 6s", "--rooms 1 --for 2s --height 180 --newcomers 1"},
	}, `
| | Conclave | Janus | ratio |
|---|---|---|---|
| packets a second | {vp8.Conclave packets} | {vp8.Janus packets} | |
| intact pictures, % | {vp8.Conclave pictures} | {vp8.Janus pictures} | |
| CPU per packet, µs (goal: half) | {vp8.Conclave CPU} | {vp8.Janus CPU} | {vp8.Conclave CPU / vp8.Janus CPU} |
| the same for video only | {vp8.Conclave video CPU} | {vp8.Janus video CPU} | {vp8.Conclave video CPU / vp8.Janus video CPU} |
| median delay, ms | {vp8.Conclave delay} | {vp8.Janus delay} | |
| a newcomer's first picture, ms (goal: 1,000) | {vp8.Conclave first} | {vp8.Janus first} | |`},

	{"registrations", []load{
		{"udp", tool, "register --kamailio --rounds 2", "--phones 4000", "--phones 200 --rate 200"},
	}, `
| | Conclave | Kamailio | ratio (goal: below 1) |
|---|---|---|---|
| CPU per new binding, µs | {udp.Conclave 1 CPU} | {udp.Kamailio 1 CPU} | {udp.Conclave 1 CPU / udp.Kamailio 1 CPU} |
| CPU per refresh, µs | {udp.Conclave 2 CPU} | {udp.Kamailio 2 CPU} | {udp.Conclave 2 CPU / udp.Kamailio 2 CPU} |
| p99 time for a new binding, ms | {udp.Conclave 1 p99} | {udp.Kamailio 1 p99} | |`},

	{"lamps", []load{
		{"office", e2e, "^TestLampsUnderLoad$/^nodes=2$", "CONCLAVE_LAMP_LOAD=500,20,10,20", "CONCLAVE_LAMP_LOAD=16,4,1,2"},
	}, `
| all have subscribed after, s | p99 delay, ms | within 200 ms, % (goal: 99) | missed changes |
|---|---|---|---|
| {office.subscribed} | {office.p99} | {office.punctual} | {office.missed} |`},

	{"commands", []load{
		hold("mute", "--fill 20s --call-commands 125 --room-commands 375", "--rate 125 --callers 500"),
	}, `
| callers | commands a second | events a second | p99 event latency, ms | bad packets, % (goal: 0) |
|---|---|---|---|---|
| {mute.callers} | {mute.commands} | {mute.events} | {mute.event p99} | {mute.bad} |`},
}
