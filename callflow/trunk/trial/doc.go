// Package trial places test calls, so that an operator can check that a carrier accepts calls and that audio flows both ways.
package trial
