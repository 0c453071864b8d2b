// Package chaos injects realistic faults into a running multi-site cluster, and checks from outside whether it keeps
// its promises.
//
//	scenario/   text files with the faults, their timing, the load and the allowed effects
//	scenarios/  the built-in scenarios
//	system/     the system under test: a lab on this machine, or the hosts of an inventory
//	admin/      the client of its REST API
//	run/        runs a scenario, from the start of the system until it is idle again
//	crowd/      callers with real RTP and unique signatures, who record whom they hear
//	model/      what users should hear, see on their lamps and pay, step by step; pure
//	traffic/    the generator of endpoints and their episodes: random users, the office day and the load
//	users/      plays the episodes with desk phones, gateways and an operator
//	history/    the observations of a run; the only input of checks and reports
//	check/      compares the observations with the promises
//	report/     reports in HTML and JSON
//	walk/       random scenarios, repeatable by their seed, and shrinking of those that fail
//	document/   a strict reader of hand-written YAML
//
// Nothing here uses Conclave's internals: only its sockets, API, metrics, logs and tables.
package chaos
