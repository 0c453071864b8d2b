package e2e

import (
	"database/sql"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/postgres"
)

func TestRestoreWithoutAnyDiskNamesTheGap(t *testing.T) {
	t.Parallel()
	program := node.Several(t)
	server, dsn := postgres.Own(t)
	ctx := within(t, 3*time.Minute)
	token := initialize(t, ctx, program, "--store", dsn)
	db, err := sql.Open("pgx", dsn)
	must(t, err)
	defer db.Close()
	disks := 0
	startOnNewDisk := func() *node.Node {
		n := node.Start(t, node.Options{Name: "a1", Path: program, Command: []string{"run"}, Flags: flags{"--store", dsn}, Token: token})
		must(t, n.WaitReady(ctx))
		disks++
		await(t, ctx, "its journal has a watermark", func() (found int, ok bool) {
			err := db.QueryRowContext(ctx, "SELECT COUNT(*) FROM journal_checkpoint WHERE reached > 0").Scan(&found)
			return found, err == nil && found == disks
		})
		return n
	}
	expectGap := func(n *node.Node, want bool) {
		t.Helper()
		const gap = "The database has no records from"
		alarms := command(t, ctx, n, "cluster", "alarms")
		audit, err := n.Command(ctx, "billing", "verify")
		if strings.Contains(alarms, gap) != want || (err != nil) != want || want && !strings.Contains(audit+err.Error(), gap) {
			t.Errorf("a gap is expected: %t\n%s\n%s%v", want, alarms, audit, err)
		}
	}
	startOnNewDisk().Kill9()
	n := startOnNewDisk()
	expectGap(n, false)

	dump, err := server.Dump(dsn)
	must(t, err)
	provisionNode(t, ctx, n)
	n.Kill9()
	must(t, server.Load(dump))
	n = startOnNewDisk()
	expectGap(n, true)
	command(t, ctx, n, "cluster", "alarms", "--acknowledge")
	expectGap(n, false)
}
