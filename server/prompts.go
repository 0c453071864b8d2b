package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/replica"
)

// PromptsDir returns the directory of the operator's prompts. The default, which need not exist, is in the data directory, where conclave
// prompts build writes.
func (c Config) PromptsDir() string {
	return cmp.Or(c.Calls.Prompts, filepath.Join(c.DataDir, "prompts"))
}

// LoadPrompts reads the built-in prompts and those of the operator.
func (c Config) LoadPrompts() (*prompt.Library, error) {
	dir := c.PromptsDir()
	info, err := os.Stat(dir)
	if c.Calls.Prompts == "" && errors.Is(err, fs.ErrNotExist) {
		return prompt.Load()
	}
	if err != nil || !info.IsDir() {
		return nil, fmt.Errorf("--prompts %q: no such directory; make it, with a folder for each language in it, such as %s",
			dir, filepath.Join(dir, prompt.DefaultLanguage))
	}
	library, err := prompt.Load(os.DirFS(dir))
	if err != nil {
		return nil, fmt.Errorf("--prompts %q: %w", dir, err)
	}
	return library, nil
}

// Catalogue lists the possible owners of custom prompts, and their languages.
type Catalogue interface {
	AccessNumberByNumber(ctx context.Context, number string) (store.AccessNumber, error)
	ListAccessNumbers(ctx context.Context, s store.Scope, p store.Page) ([]store.AccessNumber, error)
	ListCustomers(ctx context.Context, s store.Scope, p store.Page) ([]store.Customer, error)
}

// PromptNotes lists the operator's prompts that are unused or cut short, and the languages that fall back to English.
func PromptNotes(ctx context.Context, l *prompt.Library, c Catalogue) []string {
	notes := append(l.Notes(), languageNotes(ctx, l, c)...)
	unheard := func(kind, name, fix string, err error) {
		switch {
		case errors.Is(err, store.ErrNotFound):
			notes = append(notes, fmt.Sprintf("prompts in the folder %s/%s are unused: no such owner exists; %s", kind, name, fix))
		case err != nil:
			notes = append(notes, fmt.Sprintf("cannot look up the owner of the folder %s/%s: %s", kind, name, err))
		}
	}
	numbers, customers := l.Owners()
	for _, name := range numbers {
		_, err := c.AccessNumberByNumber(ctx, name)
		unheard("numbers", name, "name it after the number in conclave numbers list, without a plus sign", err)
	}
	for _, name := range customers {
		found, err := c.ListCustomers(ctx, store.Scope{CustomerID: store.CustomerID(name)}, store.Page{Limit: 1})
		if err == nil && len(found) == 0 {
			err = store.ErrNotFound
		}
		unheard("customers", name, "name it after the id in conclave customers list", err)
	}
	return notes
}

// languageNotes are about the languages that have a folder, and those of the first thousand access numbers.
func languageNotes(ctx context.Context, l *prompt.Library, c Catalogue) (notes []string) {
	languages := l.Languages()
	numbers, err := c.ListAccessNumbers(ctx, store.Scope{}, store.Page{Limit: 1000})
	if err != nil {
		notes = append(notes, fmt.Sprintf("cannot read the languages of the access numbers: %s", err))
	}
	for _, n := range numbers {
		languages = append(append(languages, n.Language), n.Languages...)
	}
	slices.Sort(languages)
	for _, lang := range slices.Compact(languages) {
		if missing, of := l.Missing(lang); missing > 0 {
			notes = append(notes, fmt.Sprintf("%d of %d prompts are spoken in English to callers whose language is %s: "+
				"see conclave prompts check, and conclave prompts build", missing, of, lang))
		}
	}
	return notes
}

// uploads reads customers' prompts from the database or the local replica.
type uploads struct{ reader *replica.Reader }

func (u uploads) Uploads(ctx context.Context, customer string) (list []prompt.Upload, err error) {
	have, err := u.reader.PromptsOf(ctx, store.CustomerID(customer))
	for _, p := range have {
		id := prompt.ID(p.Name)
		if p.Name == store.PromptRoomName {
			id = prompt.RoomName(string(p.RoomID))
		}
		list = append(list, prompt.Upload{ID: string(p.ID), Prompt: id, Language: p.Language})
	}
	return list, err
}

func (u uploads) Sound(ctx context.Context, id string) ([]byte, error) {
	return u.reader.PromptSound(ctx, store.PromptID(id))
}

// warnOfPrompts logs the prompts that will not play as the operator expects.
func (n *Node) warnOfPrompts(ctx context.Context, prompts *prompt.Library) {
	ctx, cancel := context.WithTimeout(ctx, n.config.Storage.Timeout)
	defer cancel()
	for _, note := range PromptNotes(ctx, prompts, n.storage.Store) {
		n.logger.Warn("prompts", "problem", note)
	}
}
