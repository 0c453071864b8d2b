// Package explore tests the ownership of calls. It runs one answered call through all short schedules of faults, in simulated time.
//
//	       site a                     standby site
//	node a1      node a2  ◄── link ──►  node b
//	   ▲            ▲                     ▲
//	   └────────────┴─────── phone ───────┘
//
// The decisions are the product's own: ownership.Machine at each node, package siteloss between the sites, and ending.Decide for the
// records. The rest is a model: the phone and SIP, the Raft groups with package custody, and the database's choice between two records.
// Site a has a third voter, which takes no calls. No third site, database or conference tells a node anything, which is the worst case.
//
// A failure prints the schedule as a transcript. To see that of any schedule, name it as the failure does:
//
//	go test ./callflow/call/ownership/explore -run TestSchedules -v -schedule 'strict: 0s a1 stalls for 5s, 2s the phone hangs up'
//
// # Files
//
//	explore_test.go   the tests, and the faults that they plant; schedule_test.go lists the schedules
//	world_test.go     one run; checks_test.go judges it
//	leg_test.go       carries out the machine's effects, as package call does
//	phone_test.go, group_test.go, standby_test.go, records_test.go   the models
package explore
