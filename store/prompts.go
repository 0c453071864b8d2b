package store

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/refusal"
)

// Prompt is a customer's recording for its callers. Its sound is immutable: a new prompt replaces it.
type Prompt struct {
	ID         PromptID
	CustomerID CustomerID
	RoomID     RoomID // the room that it names, if any
	Name       string // its purpose, such as "welcome", PromptMusic or PromptRoomName
	Language   string // BCP 47; empty: all languages
	File       string // that was uploaded
	Length     time.Duration
	CreatedAt  time.Time
}

// Prompt names other than those of the system prompts.
const (
	PromptMusic    = "music"     // played while waiting
	PromptRoomName = "room-name" // played on joining the room
)

// Limits per customer.
const (
	MaxPrompts      = 200
	MaxPromptLength = 15 * time.Minute // in total
)

// Prompts stores customers' prompts. Sounds are mu-law at 16 kHz.
type Prompts interface {
	// PutPrompt adds a prompt, replacing the customer's one with the same name, room and language. ErrInvalid: it would have too many.
	PutPrompt(ctx context.Context, p Prompt, sound []byte) error
	ListPrompts(ctx context.Context, s Scope, p Page) ([]Prompt, error)
	Prompt(ctx context.Context, s Scope, id PromptID) (Prompt, error)
	DeletePrompt(ctx context.Context, s Scope, id PromptID) error
	// PromptsOf returns all prompts of a customer.
	PromptsOf(ctx context.Context, c CustomerID) ([]Prompt, error)
	PromptSound(ctx context.Context, id PromptID) ([]byte, error)
}

func (p Prompt) Validate() error {
	switch {
	case p.Length <= 0 || p.Length > MaxPromptLength:
		return invalid("length of the prompt", p.Length, fmt.Sprintf("it must be above 0, and at most %v", MaxPromptLength))
	case p.Language != "" && !languageTag.MatchString(p.Language):
		return refusal.Mark(invalid("language", p.Language, "write its letters, such as de or pt-br"), "language", "language")
	case (p.Name == PromptRoomName) != (p.RoomID != ""):
		return invalid("name of the prompt", p.Name, "only room-name belongs to a room, and needs one")
	}
	return first(identified("prompt id", p.ID), identified("customer of the prompt", p.CustomerID), needed("name of the prompt", p.Name))
}

// Language converts a typed language tag (de_DE) to BCP 47 (de-DE).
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
