// Package join is the page by which people join a room in a browser. It is a telephone: SIP over WebSocket, and audio by WebRTC.
//
//	web/index.html, style.css   the page
//	web/join.js                 what the user sees and does
//	web/line.js                 the call, and coming back to it
//	web/jssip/                  JsSIP as its npm package has it; its README says which
//
// The node's part is in package callflow: browser.go, scene.go and comeback.go. Text from others is only ever set as text.
package join
