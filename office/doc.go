// Package office is the office phone system, which server/office registers with the call core:
//
//	park, pickup, queue, voicemail  call handlers
//	attendant                       the handler of menus
//	codes                           handlers of feature codes
//	usersettings, groups            users' settings, which callflow/outbound applies
//	mailbox, messaging              stored voice mail, and SIP MESSAGE
//	lamps, presence, colleagues     event packages for callflow/notifier
//	frontdesk                       notices of emergency calls, and their callbacks
//	personaldata                    export and erasure of a person's records
//	websession                      the softphone's sign-in by a session with the API
//
// Their state reaches other nodes and sites through replication/officesync.
package office
