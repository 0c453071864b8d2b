package e2e

import (
	"context"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store/money"
	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/postgres"
	"github.com/conclave-voice/conclave/testenv/released"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// A node with SQLite has everything in its data directory.
func TestUpgradeOfASingleNodesData(t *testing.T) {
	forEachRelease(t, func(t *testing.T, ctx context.Context, commit, old, current string) {
		o := node.Options{Command: []string{"run"}, DataDir: t.TempDir(), Path: old, Several: true}
		o.Token = initialize(t, ctx, old, "--data", o.DataDir)
		n := node.Start(t, o)
		must(t, n.WaitReady(ctx))
		before := useNode(t, ctx, n, commit)
		if before.hasOffice {
			forwardToAnn(t, ctx, n)
		}
		must(t, n.Upgrade(ctx, current))
		before.check(t, ctx, n, 2)
	})
}

// A node of a cluster crashes during a database outage, with records that only its journal has.
func TestUpgradeOfAClusterNodesData(t *testing.T) {
	forEachRelease(t, func(t *testing.T, ctx context.Context, commit, old, current string) {
		dsn := postgres.Start(t)
		proxy := postgres.NewProxy(t, dsn)
		in := install(t, ctx, old, dsn, proxy.DSN(), "a1")
		in.start(old, "a1")
		n := in.nodes["a1"]
		before := useNode(t, ctx, n, commit)
		raft := raftOf(t, ctx, n)

		must(t, n.AwaitMetric(ctx, "conclave_copy_age_seconds", nil, func(v float64) bool { return v < 2 }))
		proxy.Cut()
		must(t, n.AwaitMetric(ctx, "conclave_store_away", nil, func(v float64) bool { return v == 1 }))
		meet(t, ctx, n)
		if before.hasOffice {
			forwardToAnn(t, ctx, n)
		}
		n.Kill9()
		proxy.Heal()

		in.start(current, "a1")
		n = in.nodes["a1"]
		if now := raftOf(t, ctx, n); raft.Commit == 0 || now.Term <= raft.Term || now.Commit <= raft.Commit {
			t.Errorf("the Raft log does not continue: %+v, was %+v", now, raft)
		}
		before.check(t, ctx, n, 4)
	})
}

func forEachRelease(t *testing.T, test func(t *testing.T, ctx context.Context, commit, old, current string)) {
	testenv.Long(t)
	t.Parallel()
	for _, commit := range released.All {
		t.Run(commit, func(t *testing.T) {
			t.Parallel()
			old, current := released.Program(t, commit), node.Several(t)
			test(t, within(t, 4*time.Minute), commit, old, current)
		})
	}
}

func raftOf(t *testing.T, ctx context.Context, n *node.Node) v1.SiteRaft {
	t.Helper()
	var site struct{ Raft v1.SiteRaft }
	must(t, n.Read(ctx, &site, "sites", "show", "a"))
	return site.Raft
}

// storedData is an earlier release's data, in the fields that all releases report.
type storedData struct {
	rooms     []struct{ ID, Name, AccountID, HostCode, GuestCode string }
	ledger    []storedEntry
	records   []storedEntry
	recording string
	hasOffice bool
}

type storedEntry struct {
	ID, AccountID string
	Amount        money.Amount
}

func readStored(t *testing.T, ctx context.Context, n *node.Node) (d storedData) {
	t.Helper()
	must(t, n.Read(ctx, &d.rooms, "rooms", "list"))
	must(t, n.Read(ctx, &d.records, "xdrs", "list"))
	must(t, n.Read(ctx, &d.ledger, "accounts", "ledger", "acme-1"))
	return d
}

// meet has two callers talk in the room, and waits until their calls have ended.
func meet(t *testing.T, ctx context.Context, n *node.Node) {
	t.Helper()
	c := cluster{T: t, ctx: ctx, nodes: map[string]*node.Node{"node": n}}
	first, second := c.call(0, "node"), c.call(1, "node")
	must(t, first.Hears(ctx, tone.Caller(1), time.Second))
	must(t, second.Hears(ctx, tone.Caller(0), time.Second))
	must(t, first.Hangup(ctx))
	must(t, second.Hangup(ctx))
	must(t, n.AwaitMetric(ctx, "conclave_calls", nil, func(v float64) bool { return v == 0 }))
}

// useNode leaves a room, an account, a recorded conference and, if the release has them, users with a voice mail.
func useNode(t *testing.T, ctx context.Context, n *node.Node, commit string) storedData {
	t.Helper()
	provisionNode(t, ctx, n)
	command(t, ctx, n, "tariffs", "set-rate", "Standard", "0.03", "--first", "600", "--next", "600")
	command(t, ctx, n, "rooms", "edit", "Weekly", "--record", "always", "--record-format", "wav")
	meet(t, ctx, n)
	d := await(t, ctx, "both stays are charged", func() (storedData, bool) {
		d := readStored(t, ctx, n)
		return d, len(d.records) == 2 && len(d.ledger) == 3
	})
	d.recording = await(t, ctx, "the recording has ended", func() (list []struct{ ID, StoppedAt string }, ok bool) {
		must(t, n.Read(ctx, &list, "recordings", "list"))
		return list, len(list) == 1 && list[0].StoppedAt != ""
	})[0].ID
	if d.hasOffice = commit != released.First && commit != released.Second; d.hasOffice {
		addMailboxUsers(t, ctx, n, "acme-1")
		ann := deskPhone(t, ctx, 2, "ann", n.SIP(), baresip.Options{})
		leaveMessage(t, ctx, ann, n)
		must(t, ann.Hangup(ctx))
		bobsMessage(t, ctx, n)
	}
	return d
}

func forwardToAnn(t *testing.T, ctx context.Context, n *node.Node) {
	t.Helper()
	command(t, ctx, n, "users", "forwarding", "bob", "--busy", "101")
}

func bobsMessage(t *testing.T, ctx context.Context, n *node.Node) v1.VoiceMessage {
	t.Helper()
	return await(t, ctx, "bob has a message", func() (list []v1.VoiceMessage, ok bool) {
		must(t, n.Read(ctx, &list, "voicemail", "list", "bob"))
		return list, len(list) == 1
	})[0]
}

// check compares an upgraded node's data with d, and then uses the node. It expects so many stays in the room, at 0.30 each.
func (d storedData) check(t *testing.T, ctx context.Context, n *node.Node, stays int) {
	t.Helper()
	charged := func(stays int) {
		t.Helper()
		await(t, ctx, "each stay is charged once", func() (a v1.Account, ok bool) {
			must(t, n.Read(ctx, &a, "accounts", "show", "acme-1"))
			return a, a.Reserved == 0 && a.Balance == money.MustParse("10.00")-money.Amount(stays)*money.MustParse("0.30")
		})
		command(t, ctx, n, "billing", "verify")
	}
	charged(stays)
	now := readStored(t, ctx, n)
	if !reflect.DeepEqual(now.rooms, d.rooms) || len(d.rooms) != 1 {
		t.Errorf("the rooms are %+v, were %+v", now.rooms, d.rooms)
	}
	for _, entry := range slices.Concat(d.records, d.ledger) {
		if !slices.Contains(slices.Concat(now.records, now.ledger), entry) {
			t.Errorf("%+v is lost: records %+v, ledger %+v", entry, now.records, now.ledger)
		}
	}
	dir := t.TempDir()
	command(t, ctx, n, "recordings", "download", d.recording, "--dir", dir)
	files, _ := filepath.Glob(filepath.Join(dir, "*.wav"))
	if len(files) != 1 {
		t.Fatalf("the recording has the files %v", files)
	}
	if mix, err := tone.ReadWAV(files[0]); err != nil || !has(mix, 0) || !has(mix, 1) {
		t.Errorf("the recording lacks a caller: %v", err)
	}
	if d.hasOffice {
		file := filepath.Join(dir, "message.wav")
		command(t, ctx, n, "voicemail", "download", "bob", bobsMessage(t, ctx, n).ID, file)
		if message, err := tone.ReadWAV(file); err != nil || !has(message, 2) {
			t.Errorf("the voice mail lacks its caller: %v", err)
		}
		if settings := command(t, ctx, n, "users", "forwarding", "bob", "--output", "json"); !strings.Contains(settings, `"101"`) {
			t.Errorf("bob's forwarding is lost:\n%s", settings)
		}
		deskPhone(t, ctx, 3, "bob", n.SIP(), baresip.Options{}) // registers with the name and password of the earlier release
		hasPhones(t, ctx, n, "bob", 1)
	}
	meet(t, ctx, n)
	charged(stays + 2)
}
