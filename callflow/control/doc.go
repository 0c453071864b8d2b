// Package control finds running calls at whatever node, and gives them commands.
//
// No table says where a call is: this node is asked first, and then all others that are in reach. So it needs neither the
// database nor other sites. Queues are no more than what their callers know of their places. A caller takes that along
// when another node goes on with its call.
//
//	control.go  calls, places and commands, as nodes tell them to one another
//	board.go    asks all nodes
//	joining.go  commands that concern two calls
//	queues.go   who waits, in order
//	once.go     commands that come again are carried out once
package control
