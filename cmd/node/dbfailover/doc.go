// Package dbfailover connects the failover of the database (store/failover) to the cluster, which package store does not know.
package dbfailover
