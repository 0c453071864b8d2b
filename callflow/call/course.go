package call

import "github.com/conclave-voice/conclave/store"

// NoteCourse records a fact for the call log. It costs a row, so it is not for what the legs' records say.
func (c *Call) NoteCourse(what store.Course, key string) { c.note(store.CourseStep, string(what), key) }

// AddCourse is NoteCourse for another call, as in AddStep.
func (n *Node) AddCourse(id store.CallID, what store.Course, key string) {
	n.AddStep(id, store.CourseStep, string(what), key)
}
