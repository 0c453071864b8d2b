package program

import (
	"strings"
	"testing"
)

func TestInitTakesNoSecretForAName(t *testing.T) {
	t.Setenv("CONCLAVE_TOKEN", "cv_of_another_cluster")
	var out strings.Builder
	cmd := initCommand()
	cmd.SetOut(&out)
	cmd.SetArgs([]string{"--data", t.TempDir()})
	if err := cmd.ExecuteContext(t.Context()); err != nil || !strings.Contains(out.String(), `token "operator"`) {
		t.Errorf("%s, %v", &out, err)
	}
}
