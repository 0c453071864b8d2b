// Package codes has the applications behind the feature codes that change a setting. Each makes its change, confirms it, and hangs up.
// The call is free.
//
// [Forwarding] sets the dialling user's call forwarding and do not disturb (package usersettings), as with *72. [Agents] logs an agent
// in to queues and out of them (package groups), as with *54. [Night] toggles the night key of opening hours, as with *28.
package codes
