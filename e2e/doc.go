// Package e2e tests the real conclave executable with real SIP phones. It has only tests.
//
// Each test starts nodes as processes, and uses them as callers and operators do: by SIP, the API, the CLI or a browser. The packages
// under testenv provide the nodes, phones and browsers. This folder has a file for each feature, and its subfolders have:
//
//	sites        several sites in network namespaces, with partitions
//	tenants      what customers pay for and can read, and how fraud is stopped
//	labcommands  conclave lab, as a user runs it
//	cost         measurements of an idle node and of a two-party call
//
// A test skips if the machine lacks a program or a privilege that it needs. CONTRIBUTING.md says how to run them all.
package e2e
