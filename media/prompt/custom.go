package prompt

import "regexp"

// Custom prompts replace no built-in one. A customer uploads them under names of its own, and asks for them by name.
var (
	customSpeech = regexp.MustCompile(`^custom-[a-z0-9-]+$`)
	customMusic  = regexp.MustCompile(`^music-[a-z0-9-]+$`)
)

// IsCustom reports whether id has the form custom-NAME or music-NAME.
func IsCustom(id ID) bool {
	return customSpeech.MatchString(string(id)) || customMusic.MatchString(string(id))
}

// IsMusic reports whether an upload is played in a loop.
func IsMusic(id ID) bool { return id == Music || customMusic.MatchString(string(id)) }
