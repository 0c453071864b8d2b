// Package mailbox has the voice mail of SIP users: messages, greetings and PINs. The application on the phone, the API and the
// message-waiting lamps use it.
//
// Everything but the audio is a durable record of package officestate, so every node knows all mailboxes, and needs neither the
// database nor another site. Facts that change independently have separate records: a message that one site marks as heard while
// another deletes it stays deleted. The audio is in package clips.
//
// While a caller speaks, the message is a draft, which names the growing clip. The node that continues the call after a failover
// salvages that clip, and takes the draft over. A draft that nobody has continued is delivered as it is, some minutes later.
//
//	mailboxes.go    the records
//	pin.go          PINs
//	listeners.go    the colleagues with whom a mailbox is shared
//	lamp.go         the counts that each of them may see
//	tape.go         takes audio from a call, and finds the speech in it
//	recording.go    a message on its way from a draft to the mailbox
//	keeper.go       makes this node's clips follow the records
//	expiry.go       deletes messages after their retention period
//	text.go         adds the recognized text to new messages
//	email.go        sends new messages by e-mail
package mailbox
