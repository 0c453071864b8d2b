// Package cli has the commands that use the REST API of a running node: conclave rooms, conclave conferences, conclave
// accounts and so on.
//
// A command makes one request or a few, and prints a table for people or JSON for scripts. Where the API wants an id, a
// command also takes a name, and looks the id up. A few commands need no node: conclave codecs tests the codecs of this
// machine, and conclave prompts builds and checks its prompts.
package cli
