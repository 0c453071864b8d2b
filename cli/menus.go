package cli

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

// menuFlags are the settings of a menu.
type menuFlags struct {
	greeting string
	choices  map[string]string
	timeout  time.Duration
}

func (m *menuFlags) addTo(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&m.greeting, "greeting", "", "for a menu: its `PROMPT`, from conclave prompts upload custom-NAME")
	f.StringToStringVar(&m.choices, "choice", nil, "for a menu: a `KEY=DESTINATION`, such as 1=sales; 1= removes it")
	f.DurationVar(&m.timeout, "choice-time", 0, "for a menu: the wait for a key after the greeting; 0: 5s")
}

// given returns nil without any of the flags.
func (m *menuFlags) given(t task) (*v1.MenuEdit, error) {
	timeout, err := givenSeconds(t, "choice-time", m.timeout, store.MaxMenuTimeout)
	edit := v1.MenuEdit{Greeting: given(t, "greeting", &m.greeting), Choices: m.choices, TimeoutSeconds: timeout}
	if edit.Greeting == nil && edit.Choices == nil && timeout == nil {
		return nil, err
	}
	return &edit, err
}
