// Package model says what the manual promises the users of a phone system: after each step, which calls exist, who hears whom, which
// lamps are lit, and who pays. It is pure, knows neither nodes nor faults, and imports nothing but the standard library.
//
// An [Episode] is a short story of a few endpoints that do nothing else meanwhile:
//
//	out1 dials ann, ann answers, ann parks, bob retrieves, out1 hangs up
//
// [State.Apply] takes a step, or says why it is impossible. The generator walks over the possible steps, the player waits for the
// state after each, and the checks compare the states with what was heard, shown and charged.
//
//	endpoint.go  the parties
//	step.go      the verbs, and episodes as text
//	state.go     legs, calls and bills
//	rules.go     the effect of each verb
//	mobile.go    a user's mobile
//	keys.go      do not disturb, the night key, and the callback that passes both
//	expect.go    audio and lamps in a state
package model
