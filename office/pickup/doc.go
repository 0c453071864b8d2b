// Package pickup is the application that lets a user answer a call that rings for a colleague.
//
// The activity board tells which phones ring, and at which nodes. Such a node names the fork that its call belongs to, and the
// picker's call then answers that fork like one more phone (outbound.Pickup). So the fork's node decides between all pickers and
// phones, and the winner gets the room, the application and the charge that the ringing phone would have got. This package only
// selects the calls to try.
package pickup
