package load

import (
	"context"
	"fmt"
	"os/exec"
	"regexp"
)

// initialize creates the schema in an empty database, and returns an operator's token.
func initialize(ctx context.Context, program, dsn, dir string) (token string, err error) {
	out, err := exec.CommandContext(ctx, program, "init", "--store", dsn, "--data", dir).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("initialize the database: %w: %s", err, out)
	}
	return regexp.MustCompile(`cv_\w+`).FindString(string(out)), nil
}

// addDemo gives a node of "conclave run" the account, number and call rules that the callers use at one of "conclave dev".
func (t *Target) addDemo(ctx context.Context) error {
	for _, args := range [][]string{
		{"customers", "add", "Load"},
		{"tariffs", "add", "Load", "--currency", "USD"},
		{"tariffs", "set-rate", "Load", "0.03", "--first", "60", "--next", "60"},
		{"accounts", "add", "conf1234", "--customer", "Load", "--tariff", "Load"},
		{"numbers", "add", "18665552637"},
		{"rules", "add", "trust", "--position", "10", "--source", "127.0.0.0/8"},
		{"rules", "add", "digest", "--position", "100"},
	} {
		cmd := exec.CommandContext(ctx, t.program, args...)
		cmd.Env = append(cmd.Environ(), "CONCLAVE_API="+t.api, "CONCLAVE_TOKEN="+t.token)
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("%s %s: %w: %s", args[0], args[1], err, out)
		}
	}
	return nil
}
