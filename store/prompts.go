package store

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Prompt is what a customer has recorded for its callers. Its sound never changes: another one takes its place.
type Prompt struct {
	ID         PromptID
	CustomerID CustomerID
	RoomID     RoomID // whose name it is; empty: it is no room's
	Name       string // what it is heard for, such as "welcome"; PromptMusic or PromptRoomName
	Language   string // BCP 47; empty: callers of all languages hear it
	File       string // that was uploaded
	Length     time.Duration
	CreatedAt  time.Time
}

// Names of prompts beside those of the system's own sentences.
const (
	PromptMusic    = "music"     // for who waits
	PromptRoomName = "room-name" // heard by who joins the room
)

// What a customer may have.
const (
	MaxPrompts      = 200
	MaxPromptLength = 15 * time.Minute // of all of them
)

// Prompts keeps customers' prompts. Sounds are mu-law at 16 kHz.
type Prompts interface {
	// PutPrompt adds a prompt, in the place of the customer's last one of the same name, room and language.
	// ErrInvalid: it would have too many.
	PutPrompt(ctx context.Context, p Prompt, sound []byte) error
	ListPrompts(ctx context.Context, s Scope, p Page) ([]Prompt, error)
	Prompt(ctx context.Context, s Scope, id PromptID) (Prompt, error)
	DeletePrompt(ctx context.Context, s Scope, id PromptID) error
	// PromptsOf are all of a customer's.
	PromptsOf(ctx context.Context, c CustomerID) ([]Prompt, error)
	PromptSound(ctx context.Context, id PromptID) ([]byte, error)
}

func (p Prompt) Validate() error {
	switch {
	case p.Length <= 0 || p.Length > MaxPromptLength:
		return invalid("length of the prompt", p.Length, fmt.Sprintf("it must be above 0, and at most %v", MaxPromptLength))
	case p.Language != "" && !languageTag.MatchString(p.Language):
		return invalid("language", p.Language, "write its letters, such as de or pt-br")
	case (p.Name == PromptRoomName) != (p.RoomID != ""):
		return invalid("name of the prompt", p.Name, "only room-name belongs to a room, and needs one")
	}
	return first(identified("prompt id", p.ID), identified("customer of the prompt", p.CustomerID), needed("name of the prompt", p.Name))
}

// Language is a language tag as people write it (de_DE) in the form of BCP 47 (de-DE).
func Language(typed string) string { return strings.ReplaceAll(strings.TrimSpace(typed), "_", "-") }

// languageTag is the form of BCP 47.
var languageTag = regexp.MustCompile(`^(?i)[a-z]{2,3}(-[a-z0-9]{1,8})*$`)

// offerable checks the languages that callers choose from by the keys 1 to 9.
func offerable(languages []string) error {
	for i, tag := range languages {
		switch {
		case !languageTag.MatchString(tag):
			return invalid("language", tag, "write its letters, such as de or pt-br")
		case slices.Contains(languages[:i], tag):
			return invalid("language", tag, "it is offered twice; leave one out")
		case i >= 9:
			return invalid("language", tag, "the menu has keys for at most nine languages")
		}
	}
	return nil
}
