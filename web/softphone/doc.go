// Package softphone is the softphone page. It is a SIP phone like any other, over WebSocket and with WebRTC audio, so its calls work
// without the API and the database. It signs in with a SIP password, or with the portal's session (package websession). Its code for
// devices and signalling is that of package meeting.
//
//	assets/index.html, phone.css   the page
//	assets/main.js                 chooses between the next two
//	assets/user.js                 the page of a SIP user: signing in, dialling, voice mail
//	assets/visitor.js              the page of a call link (package weblink)
//	assets/callview.js             the calls, the keypad and the sounds (ringer.js)
//	assets/headset.js              the microphone and the speaker
//	assets/records.js              history and voice messages, from the API (session.js)
//	assets/colleagues.js           the list of colleagues, and their presence
//	assets/phone.js                registration
//	assets/calls.js                the current call, and one that waits or is on hold
//	assets/call.js                 a call, by JsSIP
//	assets/client.js               SIP requests outside calls, and subscriptions, which this bundle of JsSIP lacks
//	assets/connection.js           the WebSocket that they share, and reconnecting, also to a standby site
//
// Names and notes of other users are only ever inserted as text, never as markup.
package softphone
