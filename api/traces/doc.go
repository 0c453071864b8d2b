// Package traces serves the records of calls, with their traces and SIP ladders, and hides the details that a reader may not see.
//
// A record is one leg. story.go puts the legs of a call together, and privacy.go filters each of them. Package verdict gets only the
// filtered legs, so its sentences cannot reveal more.
package traces
