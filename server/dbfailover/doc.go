// Package dbfailover connects the failover of the database (store/failover, store/journal) to the cluster, which package store does not
// know: the generations of primaries go by gossip, and the copies of journals by RPC.
package dbfailover
