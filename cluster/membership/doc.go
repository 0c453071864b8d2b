// Package membership is a node's view of the other nodes: the members that gossip reports, with revoked and outdated nodes counted
// as dead.
//
// [View] resolves a node's identity to its RPC address, and lists the live nodes. levels.go has the rules of a rolling upgrade:
// a node below [MinLevel] is outdated, and a newer feature is used only when all nodes support it ([View.Supports]).
package membership
