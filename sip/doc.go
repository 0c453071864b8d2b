// Package sip is the SIP stack, which knows neither calls nor conferences:
//
//	signaling        transports, transactions and dialogs
//	sipdns           server lookup by RFC 3263
//	screening        call rules, digest authentication and lockouts
//	ladder, capture  traces of SIP messages
package sip
