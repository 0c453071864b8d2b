// Package trend follows each carrier's calls over time, for the whole cluster and without the database.
//
// A [Log] has a node's own figures of the last day, and adds those of the other nodes when it is read. A [Monitor] must decide without
// being asked, so nodes send one another their attempts, and each judges them all. An idle node sends nothing.
package trend
