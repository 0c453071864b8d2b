// Package queueing is the call queue of both the office and customer applications. They differ in how an agent gets a caller: the
// office rings its phone (office/queue), and an application's agent claims one (jambonz).
//
// No node owns a queue. Each waiting call has its place in its checkpoint, and publishes it on the activity board. So every node has
// all queues in memory, and a site that is cut off serves its own callers.
//
//	place.go       the order of a queue
//	board.go       places on the activity board
//	events.go      queue.entered, queue.left and queue.dropped
//	absentees.go   callers who have hung up, and are to be called back
package queueing
