// Package users plays the plan of package traffic with real SIP phones, and records what they see. The model tells it which state to
// wait for after each step; package check judges the record afterwards.
//
// The phones refresh their registrations, as real ones do, but subscribe only once. So a lamp that works after a fault is the system's
// doing.
//
//	player.go     the timetable, and the endpoints that are in use
//	directory.go  names and numbers
//	provision.go  customers, accounts and services
//	emergency.go  the routes to emergency services, and the rules for their callbacks
//	mobile.go     the users' mobiles
//	hours.go      opening hours and office menus
//	phone.go      an endpoint, its registration and its lamps
//	push.go       the gateways that wake sleeping phones
//	episode.go    one episode: its pauses, its steps and its end
//	acts.go       the SIP requests and keys of each verb
//	keys.go       intercom, hidden numbers and shared mailboxes
//	toggles.go    do not disturb and night keys
//	leg.go        one dialog
//	operator.go   blocks, renames, breakout rooms and prices
//
// # Goroutines
//
// One starts the episodes, and one changes prices. Each episode has one, and another for each request that is under way.
// [Player.Wait] and [Player.Close] wait for them all.
package users
