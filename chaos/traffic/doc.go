// Package traffic generates the calls of a scenario, as episodes of package model. It is pure: the same scenario and seed give the
// same plan.
//
// The main files are:
//
//	plan.go    the plan of a scenario
//	random.go  random endpoints, and the timetable of their episodes
//	story.go   one random episode: a walk over the steps that the model allows
package traffic
