package offeranswer

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/media/video"
)

const (
	// h264Baseline is Constrained Baseline at level 3.1, which browsers encode and decode.
	h264Baseline = 0x42e01f
	// These apply if a format has no profile-level-id (RFC 6184 section 8.1), or no level-id (RFC 7798 section 7.1).
	h264Default, h265DefaultLevel = 0x42000a, 93
	// The opaque formats of a line are bounded in number, and in the bytes of their parameters.
	maxOpaqueFormats, maxOpaqueFmtp = 8, 2 * maxFmtp
)

// staticVideoTypes are those of RFC 3551 section 6.
var staticVideoTypes = map[uint8]string{26: "JPEG", 31: "H261", 34: "H263"}

// VideoFormat is a video codec with its payload type. Its JSON suits only the result of VideoFormats.ForRooms.
type VideoFormat struct {
	Codec        video.Codec `json:"Codec"`
	PayloadType  uint8       `json:"PayloadType"`
	ProfileLevel uint32      `json:"ProfileLevel"` // of video.H264 in a room

	parameters videoFmtp // between two parties
}

func (p payload) videoFormat() (_ VideoFormat, usable bool) {
	// Both directions get the lower level, so that each leg's answer is valid whatever the other has said.
	f := VideoFormat{PayloadType: p.number, parameters: readVideoFmtp(p.fmtp).without("level-asymmetry-allowed")}
	if len(p.mappings) == 0 {
		f.Codec = video.CodecNamed(staticVideoTypes[p.number])
	}
	for _, m := range p.mappings {
		if m.clockRate == video.ClockRate && f.Codec == 0 {
			f.Codec = videoCodec(strings.ToUpper(m.name), f.parameters)
		}
	}
	if f.Codec == video.H264 {
		f.ProfileLevel = lowerLevel(profileLevel(f.parameters, h264Default), h264Baseline)
	}
	return f, f.Codec != 0 && !likeRTCP(p.number)
}

// videoCodec considers the parameters that an answer must not change (for H.264, RFC 6184 section 8.2.2).
func videoCodec(name string, p videoFmtp) video.Codec {
	switch name {
	case "H264":
		profile, mode := profileLevel(p, h264Default)>>16, cmp.Or(p.get("packetization-mode"), "0")
		if profile != h264Baseline>>16 || mode != "1" {
			name += fmt.Sprintf(" profile %d mode %s", profile, mode)
		}
	case "H265":
		name += " profile " + cmp.Or(p.get("profile-id"), "1")
	case "VP9":
		name += " profile " + cmp.Or(p.get("profile-id"), "0")
	case "AV1":
		name += " profile " + cmp.Or(p.get("profile"), "0")
	}
	return video.CodecNamed(name)
}

func profileLevel(p videoFmtp, absent uint32) uint32 {
	text := p.get("profile-level-id")
	if text == "" {
		return absent
	}
	id, _ := strconv.ParseUint(text, 16, 24) // a malformed one yields no known profile
	return uint32(id)
}

func lowerLevel(id, limit uint32) uint32 { return id&^0xff | min(id&0xff, limit&0xff) }

func h265Level(p videoFmtp) uint64 {
	level, _ := strconv.ParseUint(p.get("level-id"), 10, 8)
	return cmp.Or(level, h265DefaultLevel)
}

func (f VideoFormat) fmtp() videoFmtp {
	if f.Codec == video.H264 && f.parameters == "" {
		return videoFmtp(fmt.Sprintf("profile-level-id=%06x;packetization-mode=1", f.ProfileLevel))
	}
	return f.parameters
}

// HasParameterSets reports whether the format has the parameter sets of its author's H.264.
func (f VideoFormat) HasParameterSets() bool { return f.parameters.get("sprop-parameter-sets") != "" }

// Facing returns how we describe a phone's format to that phone, when the other party has the same codec: with the parameters of the
// other, at the lower of both levels. If other is the zero value, the phone gets its own capabilities.
func (f VideoFormat) Facing(other VideoFormat) VideoFormat {
	own, p := f.fmtp(), other.fmtp()
	if other.Codec == 0 {
		p = own.without("sprop-")
	}
	switch f.Codec.Encoding() {
	case "H264":
		id := profileLevel(own, h264Default)
		p = p.without("packetization-mode=0").set("profile-level-id", fmt.Sprintf("%06x", lowerLevel(id, profileLevel(p, id))))
	case "H265":
		p = p.set("level-id", fmt.Sprint(min(h265Level(own), h265Level(p))))
	}
	f.parameters = p
	return f
}

// VideoFormats has one format for each of its codecs. Its methods do not modify it.
type VideoFormats []VideoFormat

// Find returns the format of a codec, or the zero value.
func (list VideoFormats) Find(c video.Codec) VideoFormat {
	for _, f := range list {
		if f.Codec == c {
			return f
		}
	}
	return VideoFormat{}
}

// Has reports whether the list has a codec.
func (list VideoFormats) Has(c video.Codec) bool { return list.Find(c).Codec != 0 }

// Without removes the codecs of another list.
func (list VideoFormats) Without(other VideoFormats) VideoFormats {
	return slices.DeleteFunc(slices.Clone(list), func(f VideoFormat) bool { return other.Has(f.Codec) })
}

// With adds or replaces formats.
func (list VideoFormats) With(newer VideoFormats) VideoFormats {
	return slices.Concat(newer, list.Without(newer)).bounded()
}

// Sorted returns the list in our order of preference.
func (list VideoFormats) Sorted() VideoFormats {
	return slices.SortedFunc(slices.Values(list), func(a, b VideoFormat) int { return cmp.Compare(a.Codec, b.Codec) })
}

// ForRooms returns the formats that browsers have too, because nothing is transcoded or repacketized.
func (list VideoFormats) ForRooms() (usable VideoFormats) {
	for _, f := range list {
		if !f.Codec.Opaque() {
			f.parameters = ""
			usable = append(usable, f)
		}
	}
	return usable
}

// NumberedBeside returns the list with payload types for a line that has other formats already.
func (list VideoFormats) NumberedBeside(used VideoFormats) VideoFormats {
	const first, dynamicTypes = 120, 128 - firstDynamic
	all := slices.Clone(used)
	for _, f := range list {
		if used.Has(f.Codec) {
			f.PayloadType = used.Find(f.Codec).PayloadType
			all = append(all, f)
			continue
		}
		if staticVideoTypes[f.PayloadType] != f.Codec.String() {
			f.PayloadType = firstDynamic + (first-firstDynamic+uint8(f.Codec-video.VP8))%dynamicTypes
		}
		for slices.ContainsFunc(all, func(other VideoFormat) bool { return other.PayloadType == f.PayloadType }) {
			f.PayloadType = firstDynamic + (f.PayloadType+1)%dynamicTypes
		}
		all = append(all, f)
	}
	return all[len(used):]
}

func (list VideoFormats) bounded() (kept VideoFormats) {
	count, size := 0, 0
	for _, f := range list {
		if f.Codec.Opaque() {
			count, size = count+1, size+len(f.parameters)
		}
		if !f.Codec.Opaque() || count <= maxOpaqueFormats && size <= maxOpaqueFmtp {
			kept = append(kept, f)
		}
	}
	return kept
}

// Encode returns the list as it travels between nodes: the encoding, payload type and parameters of each format.
func (list VideoFormats) Encode() (texts []string) {
	for _, f := range list {
		texts = append(texts, strings.TrimSpace(fmt.Sprintf("%s %d %s", f.Codec.Encoding(), f.PayloadType, f.fmtp())))
	}
	return texts
}

// DecodeVideoFormats reads the result of Encode, and the bare names of the codecs of rooms. It leaves out what it does not know.
func DecodeVideoFormats(texts ...string) (list VideoFormats) {
	for _, text := range texts {
		name, rest, _ := strings.Cut(text, " ")
		number, fmtp, _ := strings.Cut(rest, " ")
		if text == video.H264.String() {
			fmtp = string(VideoFormat{Codec: video.H264, ProfileLevel: h264Baseline}.fmtp())
		}
		n, _ := strconv.ParseUint(number, 10, 7) // a bare name has none
		p := payload{number: uint8(n), mappings: []mapping{{name: name, clockRate: video.ClockRate}}, fmtp: fmtp}
		if f, usable := p.videoFormat(); usable && !list.Has(f.Codec) {
			list = append(list, f)
		}
	}
	return list.bounded()
}
