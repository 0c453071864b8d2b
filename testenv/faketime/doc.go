// Package faketime runs tests of gossip, Raft and RPC in the fake time of testing/synctest, usually over testenv/simnet.
//
// Computing takes no fake time. So a slow or busy machine cannot make an election time out, or a live node seem dead.
package faketime
