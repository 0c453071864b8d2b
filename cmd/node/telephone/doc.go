// Package telephone is a simulated callee, so that outbound calls can be tried on one machine. The last digit of the called
// number selects its behaviour.
package telephone
