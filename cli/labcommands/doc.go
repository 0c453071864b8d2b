// Package labcommands has the commands of conclave lab: several sites on one machine, for learning and fault injection.
// Package testenv/lab runs them. The commands choose its values, provision customers and rooms, and report what
// happens.
//
// conclave lab up is the process that runs the lab. The other commands find it by a directory:
//
//	lab.lock        locked while the lab runs; if it is unlocked, any command may clean up
//	lab.json        its control socket, while it accepts commands (package lab)
//	furnished.json  the API's token, the rooms and their codes
//	lab.log         its output in the background
//	NODE/, NODE.log, cluster/  data, logs and certificates of the nodes
//
// # Goroutines
//
// conclave lab call has one that waits for the call's end, and waits for it. conclave lab up --background has those of
// [os/exec] that copy the lab's output until the lab closes it.
package labcommands
