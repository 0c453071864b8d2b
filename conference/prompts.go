package conference

import "github.com/conclave-voice/conclave/media/prompt"

// PromptsOf returns the custom prompts that a room's conference plays.
func PromptsOf(room *Spec) (ids []prompt.ID) {
	for _, name := range []string{room.Prompts.Welcome, room.Prompts.Join, room.Prompts.Leave, room.Prompts.Music} {
		if name != "" {
			ids = append(ids, prompt.ID(name))
		}
	}
	return ids
}

// MusicOf returns a room's own music, or else the library's.
func MusicOf(room *Spec, library *prompt.Library) prompt.Recording {
	if own := prompt.ID(room.Prompts.Music); own != "" && library.Has("", own) {
		return library.Recording("", own)
	}
	return library.MusicRecording()
}
