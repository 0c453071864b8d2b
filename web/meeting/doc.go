// Package meeting is the meeting page. It is a softphone: SIP over WebSocket, with WebRTC media. Its files are in assets:
//
//	index.html, *.css       the page; package softphone shares base.css
//	main.js                 wires the state to the views
//	room.js                 the link, and the room's details from prejoin.go
//	devices.js, sound.js    microphone, camera, screen and speaker
//	speech.js, wakelock.js  detects speech while muted; keeps the screen on
//	meeting.js              the meeting's state, and commands to the node
//	outbox.js               repeats commands until the node acknowledges them
//	transfer.js, links.js   the chat's files, as the client of files.go; its links
//	private.js, history.js  private messages and drafts; restores the chat for latecomers
//	reload.js               carries the call across a reload
//	line.js, loopback.js    the SIP call, and reconnecting; the client of localrelay.go
//	quality.js              rates the connection
//	turn.js                 the TURN servers
//	socket.js, sip.js       the WebSocket, and the use of JsSIP; package softphone shares these, and the devices
//	video*.js               sending and receiving video
//	views/                  one file for each part of the screen
//	toolbar.js, panels.js   where views add their buttons, shortcuts and side panels
//	dropdown.js             the menus
//	layout.js               the geometry of the tiles
//	i18n.js, lang/          translation
//	jssip/                  JsSIP from its npm package; its README gives the version
//
// To add a panel, give it an element with data-panel in index.html and an icon, write a view like views/keypad.js, and list that in main.js.
// brand.js of package portal applies the branding.
//
// The server side of the call is under callflow. Text from other participants is only ever inserted as text, never as markup.
package meeting
