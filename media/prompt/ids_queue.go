package prompt

// The announcements of an office queue.
const (
	QueuePosition ID = "queue-position"  // You are caller number
	QueueCallback ID = "queue-callback"  // To be called back, press one.
	QueueWillCall ID = "queue-will-call" // We will call you back.
)
