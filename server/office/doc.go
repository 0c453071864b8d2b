// Package office wires the office phone system into a node: its applications, event packages, RPC methods and background work. Each
// feature has a file.
package office
