// Package brand turns a stored name, logo and colour into what pages and e-mails show.
//
//	colour.go      derives a palette from one colour, with enough contrast in light and dark mode
//	logo.go        decodes an uploaded image in a child process, and re-encodes it as a small PNG
//	handler.go     serves the result to pages, without a token
//	letterhead.go  provides it to package mail
//
// Pages apply a brand with brand.js of package web/portal. That sets custom properties through the CSS object model, so their content
// security policy needs no exception.
package brand
