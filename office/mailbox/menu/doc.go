// Package menu is the logic of a call to a mailbox. It is pure: digits, finished prompts and the time go in, and effects come out.
// The transcripts in testdata show whole calls.
//
//	greeting ──► message ──► goodbye
//	   │ *
//	   ▼
//	  PIN ──► counts ──► playing ◄──► main ◄──► options ──► greeting, new PIN
//
// Every digit that has a meaning interrupts the prompt.
package menu
