// Package softphone is the softphone page. It is a SIP phone like any other, over WebSocket and with WebRTC audio, so its calls work
// without the API and the database. It signs in with a SIP password, or with the portal's session (package websession). Its code for
// devices and signalling is that of package meeting.
//
//	assets/index.html, phone.css   the page
//	assets/main.js                 chooses between the next two
//	assets/user.js                 the page of a SIP user: signing in, dialling, voice mail
//	assets/visitor.js              the page of a call link (package weblink)
//	assets/i18n.js, lang/          the texts in each language
//	assets/callview.js             the calls, the keypad (keypad.js) and the sounds (ringer.js)
//	assets/destination.js          the field for a name or a number, with its suggestions
//	assets/directory.js            finds colleagues and contacts
//	assets/notifier.js, worker.js  notifications of calls, and the service worker that they need
//	assets/install.js              installation as an app (manifest.go)
//	assets/headset.js              the microphone and the speaker
//	assets/records.js              history and voice messages, from the API (session.js)
//	assets/colleagues.js           the lists of colleagues, with their presence, and of contacts
//	assets/phone.js                registration
//	assets/calls.js                the current call, and one that waits or is on hold
//	assets/call.js                 a call, by JsSIP
//	assets/client.js               SIP requests outside calls, and subscriptions, which this bundle of JsSIP lacks
//	assets/connection.js           the WebSocket that they share, and reconnecting, also to a standby site
//
// Names and notes of other users are only ever inserted as text, never as markup.
package softphone
