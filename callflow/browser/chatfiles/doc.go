// Package chatfiles keeps the files that are shared in the chats of meetings.
//
// A file is a chat message (textlog.Message.FileSize), so the chat decides who learns of it. Its content travels by HTTP, through any node:
//
//	upload    the page's call issues a ticket; a node stores the content, and returns a receipt; the page posts that to the chat
//	download  the page's call issues a ticket; a node serves its own copy, or reads another node's
//
// Like the chat, a file is copied to every node that has pages in the meeting. A node deletes a copy that no meeting has wanted for a
// while. So nothing records where the copies are, and neither the focus nor the uploader matters to them. Copies have no names on
// disk, so they also vanish with the process.
//
//	service.go   uploads and downloads
//	ticket.go    tickets and receipts
//	disk.go      this node's copies, and their quotas
//	copying.go   fetches the missing ones
//	name.go      makes names safe to show and to save
package chatfiles
