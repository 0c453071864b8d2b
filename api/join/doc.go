// Package join is the page for joining a room from a browser. It is a softphone: SIP over WebSocket, with WebRTC audio.
//
//	web/index.html, style.css   the page
//	web/join.js                 the user interface
//	web/line.js                 the SIP call, and reconnecting
//	web/jssip/                  JsSIP from its npm package; its README gives the version
//
// brand.js of package console applies the branding.
//
// The server side is under callflow. Text from other participants is only ever inserted as text, never as markup.
package join
