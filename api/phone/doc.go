// Package phone is the softphone page. It is a SIP phone like any other, over WebSocket and with WebRTC audio, so it needs no session
// with the API and works without the database. It shares JsSIP and the basic styles with package join.
//
//	web/index.html, phone.css   the page
//	web/main.js                 chooses between the next two
//	web/user.js                 the page of a SIP user: signing in, dialling, voice mail
//	web/visitor.js              the page of a call link (package weblink)
//	web/callview.js             the current call, its keypad and its sounds (ringer.js)
//	web/colleagues.js           the list of colleagues, and their presence
//	web/phone.js                registration, and one call at a time
//	web/call.js                 a call, by JsSIP
//	web/client.js               SIP requests outside calls, and subscriptions, which this bundle of JsSIP lacks
//	web/connection.js           the WebSocket that they share, and reconnecting, also to a standby site
//
// Names and notes of other users are only ever inserted as text, never as markup.
package phone
