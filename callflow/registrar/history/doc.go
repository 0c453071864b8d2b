// Package history remembers when phones have registered, were refused, and went away.
//
// Each node has the requests that it has answered in a [Log], in memory, and in a [File] while it is stopped. A [Finder] merges the logs
// of all nodes. An expiry is not logged, but derived from the merged entries, because a phone may send its refresh to any node.
package history
