// Package web has the web applications that each node serves. Their files are embedded in the binary.
//
//	portal     administration for operators and customers, through the REST API
//	meeting    joins a conference from a browser
//	softphone  a SIP user's phone in a browser
//	callback   calls a user, and connects the call to a second number
//	watch      plays the recording that a link leads to
//	static     serves embedded files, with compression, caching and a content security policy
//	langtest   checks the pages' translations in tests
//
// server/web.go has their routes.
package web
