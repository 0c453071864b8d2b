// Package demo has what conclave dev adds to a node: demo data (seed.go), and a simulated callee with its carrier, so that outbound
// calls can be tried on one machine. The last digit of the called number selects the callee's behaviour.
package demo
