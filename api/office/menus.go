package office

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/nearest"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

func menuView(m *store.Menu) *v1.Menu {
	if m == nil {
		return nil
	}
	return &v1.Menu{Greeting: m.Greeting, Choices: m.Choices, TimeoutSeconds: int(m.Wait() / time.Second)}
}

// setMenu applies an edit, which may be nil.
func (h callGroups) setMenu(ctx context.Context, g *store.Group, b *v1.MenuEdit) error {
	if b == nil {
		return nil
	}
	old := cmp.Or(g.Menu, &store.Menu{})
	m := *old
	g.Menu, m.Choices = &m, map[string]string{}
	maps.Copy(m.Choices, old.Choices)
	maps.Copy(m.Choices, b.Choices)
	fields.Apply(&m.Greeting, b.Greeting)
	fields.ApplySeconds(&m.Timeout, b.TimeoutSeconds)
	prompts, err := h.store.PromptsOf(ctx, g.CustomerID)
	if err == nil && !slices.ContainsFunc(prompts, func(p store.Prompt) bool { return Greets(p, *g) }) {
		var names []string
		for _, p := range prompts {
			names = append(names, p.Name)
		}
		return problem.New(http.StatusUnprocessableEntity,
			"greeting %q: upload a prompt named custom-NAME, without a language, and give that name%s", m.Greeting, nearest.Hint(m.Greeting, names))
	}
	return err
}

// Greets reports whether a prompt is the greeting of a group.
func Greets(p store.Prompt, g store.Group) bool {
	return g.Menu != nil && g.Menu.Greeting == p.Name && p.Language == "" && prompt.IsCustom(prompt.ID(p.Name))
}
