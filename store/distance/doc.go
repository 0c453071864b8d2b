// Package distance detects whether the database is too distant for calls to wait for it.
//
// That matters to a node that does not learn of all changes (package coherence). It queries a near database at each step of a
// call, and so never acts on stale data; with a distant one it relies on its replica all the same. [Gauge] decides by timing a
// query. A busy machine makes single queries slow, so only a series without a quick one counts as distance.
package distance
