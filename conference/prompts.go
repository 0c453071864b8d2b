package conference

import (
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// PromptsOf returns the custom prompts that a room's conference plays.
func PromptsOf(room *store.Room) (ids []prompt.ID) {
	for _, name := range []string{room.Prompts.Welcome, room.Prompts.Join, room.Prompts.Leave, room.Prompts.Music} {
		if name != "" {
			ids = append(ids, prompt.ID(name))
		}
	}
	return ids
}

// MusicOf returns a room's own music, or else the library's.
func MusicOf(room *store.Room, library *prompt.Library) prompt.Recording {
	if own := prompt.ID(room.Prompts.Music); own != "" && library.Has("", own) {
		return library.Recording("", own)
	}
	return library.MusicRecording()
}
