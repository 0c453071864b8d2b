// Package accesscode checks the access codes of callers, and slows down guessing. Package screening counts the guesses.
package accesscode
