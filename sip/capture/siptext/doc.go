// Package siptext finds headers and URIs in the text of a SIP message, and masks its secrets.
//
// It does not use the SIP parser, because malformed messages must be captured and masked too, and all other bytes must stay as they are.
package siptext
