// Package cli has the commands that use the REST API of a running node: conclave rooms, conclave conferences, conclave
// accounts and so on.
//
// A command makes one request or a few, and prints a table for people or JSON for scripts. Where the API wants an id, a
// command also takes a name, and looks the id up. A few commands need no node: conclave codecs tests the codecs of this
// machine, and conclave prompts builds and checks its prompts.
//
// Each subject has a file, such as rooms.go. They share:
//
//	commands.go    the list of command groups
//	connection.go  the flags that select a node, and the client for it
//	task.go        one run of a command, with the usual requests
//	fieldflags.go  makes flags from the tables of api/fields
//	find.go        resolves names to ids
//	print.go       tables and JSON
//
// The subfolders have the rest of the command line:
//
//	program        assembles the conclave command from all of these
//	doctor         checks whether a machine can run a node
//	dbcheck        tests an operator's database server
//	labcommands    conclave lab: several sites on one machine
//	chaoscommands  conclave chaos: injects faults while callers talk
//	manual         generates man pages, shell completion and a configuration file
package cli
