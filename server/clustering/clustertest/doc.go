// Package clustertest runs a cluster of real nodes, without calls, inside a test and in fake time. The packages that implement the
// cluster's protocols test them with it, wired as in production.
package clustertest
