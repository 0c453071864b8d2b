package dialplan

// ForwardCondition says when a call is forwarded. Its values name stored records.
type ForwardCondition string

const (
	ForwardAlways       ForwardCondition = "always"
	ForwardBusy         ForwardCondition = "busy" // also when the call is declined, or do not disturb is on
	ForwardNoAnswer     ForwardCondition = "no-answer"
	ForwardUnregistered ForwardCondition = "unregistered" // also when no registered phone can be reached
	ForwardMobile       ForwardCondition = "mobile"       // while the phones ring
)
