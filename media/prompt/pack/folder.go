package pack

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/media/prompt"
)

// spokenName is the file that lists the texts of the generated recordings.
const spokenName = "spoken.tsv"

// spoken is a recording that was made here.
type spoken struct{ hash, text string }

// folder is a language of a prompt directory.
type folder struct {
	dir      string
	texts    []prompt.Text
	made     map[prompt.ID]spoken
	existing map[prompt.ID]string // sound files, by prompt
}

// open reads the folder of a language, which need not be there.
func open(prompts, lang string) (*folder, error) {
	f := &folder{dir: filepath.Join(prompts, lang), made: map[prompt.ID]spoken{}, existing: map[prompt.ID]string{}}
	entries, err := os.ReadDir(f.dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, e := range entries {
		if id, is := prompt.FileID(e.Name()); is && !e.IsDir() {
			f.existing[id] = e.Name()
		}
	}
	if f.texts, err = textsOf(f.dir, lang); err != nil {
		return nil, err
	}
	return f, f.readSpoken()
}

// textsOf returns the built-in texts of a language, with the operator's overrides.
func textsOf(dir, lang string) ([]prompt.Text, error) {
	base, _, _ := strings.Cut(lang, "-")
	texts := slices.Clone(prompt.Texts(lang))
	if texts == nil {
		texts = slices.Clone(prompt.Texts(base))
	}
	name := filepath.Join(dir, prompt.TextsName)
	file, err := os.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return texts, nil
	}
	if err != nil {
		return nil, err
	}
	defer file.Close()
	own, err := prompt.ReadTexts(file)
	if err != nil {
		return nil, fmt.Errorf("%s, %w", name, err)
	}
	for _, text := range own {
		if err := prompt.CheckID(text.ID); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		if i := slices.IndexFunc(texts, func(t prompt.Text) bool { return t.ID == text.ID }); i >= 0 {
			texts[i] = text
		} else {
			texts = append(texts, text)
		}
	}
	return texts, nil
}

// readSpoken reads lines of name, hash and text. It skips a malformed line, which leaves that recording unknown.
func (f *folder) readSpoken() error {
	content, err := os.ReadFile(filepath.Join(f.dir, spokenName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for line := range strings.Lines(string(content)) {
		if cells := strings.SplitN(strings.TrimRight(line, "\r\n"), "\t", 3); len(cells) == 3 {
			f.made[prompt.ID(cells[0])] = spoken{cells[1], cells[2]}
		}
	}
	return err
}

// writeSpoken writes them, in the order of the texts.
func (f *folder) writeSpoken() error {
	var b strings.Builder
	for _, t := range f.texts {
		if s, made := f.made[t.ID]; made {
			fmt.Fprintf(&b, "%s\t%s\t%s\n", t.ID, s.hash, s.text)
		}
	}
	return writeFile(filepath.Join(f.dir, spokenName), []byte(b.String()))
}

// writeFile replaces a file as a whole.
func writeFile(name string, content []byte) error {
	if err := os.WriteFile(name+".new", content, 0o644); err != nil {
		return err
	}
	return os.Rename(name+".new", name)
}

// isOurs reports whether the recording was generated here and is unmodified.
func (f *folder) isOurs(id prompt.ID) (bool, error) {
	s, made := f.made[id]
	if !made {
		return false, nil
	}
	content, err := os.ReadFile(filepath.Join(f.dir, f.existing[id]))
	return s.hash == hashOf(content), err
}

func hashOf(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:8])
}
