// Package jambonz lets customer applications control calls. It connects the verb interpreter (package jambonz/program) and the
// commands of the API (package control) to the call core.
//
// A call gets a controller when its number leads to a customer application, when such an application makes it, or with its first
// command. The controller is a part of the call, so it can mute or hold the call of any application. When verbs run, it also replaces
// that application. The account pays for such a call from its answer to its end, whatever conferences it is in meanwhile.
//
// The main files are:
//
//	application.go   inbound calls, and calls that fail over
//	commands.go      finds the call of a command; rights.go collects the facts by which it is allowed
//	originate.go     calls that verbs and the API make; responses.go reports their progress
//	controller.go    the call-control state of one call
//	controlledcall.go the operations of verbs on the call; conference.go has those about conferences
package jambonz
