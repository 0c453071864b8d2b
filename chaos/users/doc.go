// Package users plays the plan of package traffic with real SIP phones, and records what they see. The model tells it which state to
// wait for after each step; package check judges the record afterwards.
//
// The phones refresh their registrations, as real ones do, but subscribe only once. So a lamp that works after a fault is the system's
// doing.
//
// The main files are:
//
//	player.go     the timetable, and the endpoints that are in use
//	phone.go      an endpoint, its registration and its lamps
//	episode.go    one episode: its pauses, its steps and its end
//	acts.go       the SIP requests and keys of each verb
//
// # Goroutines
//
// One starts the episodes, and one changes prices. Each episode has one, and another for each request that is under way.
// [Player.Wait] and [Player.Close] wait for them all.
package users
