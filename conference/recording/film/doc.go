// Package film makes one MP4 file of a recording, with picture, sound and captions.
//
//	Source   a recording's segments on one time line, with its captions (source.go, captions.go)
//	Service  finds the node that has a film, or chooses one to make it (service.go)
//	Maker    this node's queue (maker.go) and finished films (cache.go, sweep.go)
//
// ffmpeg encodes each scene, in which the layout does not change, in a run of its own (scenes.go, render.go, ffmpeg.go). So its memory
// does not depend on the recording, and customers take turns between scenes. Users' text reaches it only in files.
//
// # A film is a cache
//
// It is made on request, kept at one node, and made again if that node is lost. Its [Key] covers its segments and captions, so a
// film with text that has since been removed is never served. Other nodes' segments are read with the token of the request.
//
//	films/NODE/CUSTOMER.RECORDING.VERSION.mp4    its modification time is that of its last use
//	films/NODE/work-*/                           the parts of a film that is being made
package film
