package store

import "time"

// CourseStep is a step for the call log, which says what the records of a call's legs do not. Its outcome is a Course.
const CourseStep = "course"

// Course is a kind of CourseStep.
type Course string

const (
	CourseGroup    Course = "group"    // the call has come to the group with this id
	CourseUser     Course = "user"     // it was for the user with this key, whose phones may not have rung
	CourseWithheld Course = "withheld" // that user must not learn the caller
	CourseMessage  Course = "message"  // the caller has left a voice message

	// The caller has left a queue. These are results of the event queue.left, and any other means that the queue has given the caller up.
	CourseAnswered  Course = "answered"
	CourseAbandoned Course = "abandoned"
	CourseCallback  Course = "callback"
)

// HandlerMobile is the Call.Handler of a call to a user's mobile, whose answer counts only once the record names the user.
const HandlerMobile Application = "mobile"

// WholeCall is a call with the legs that one customer has of it. They have only their CourseSteps, and no addresses.
type WholeCall struct {
	First TracedLeg
	// Later are by start time, and include legs of other calls that were connected to this one. Of the unanswered legs to one user they
	// have the first.
	Later []TracedLeg
}

// WholeCallFilter selects a customer's calls.
type WholeCallFilter struct {
	Customer CustomerID
	From, To time.Time // the first leg's StartedAt in [From, To)
	// Texts and Keys are hints, if there are any: calls that match none of them may be left out. Texts are parts of the first leg's
	// numbers, in lower case. Keys are those of users and the ids of groups that the call has met.
	Texts, Keys []string
}
