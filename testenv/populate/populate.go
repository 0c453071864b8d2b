package populate

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
	_ "modernc.org/sqlite"
)

// RecordsPerRoom is how many usage records each room has, with their stays and ledger entries.
const RecordsPerRoom = 10

// Sizes are the rooms of the two databases whose times a benchmark compares: a tenth of
// CONCLAVE_BENCH_ROOMS, and as many; without it 100 and 1000.
func Sizes(t testing.TB) []int {
	t.Helper()
	text := os.Getenv("CONCLAVE_BENCH_ROOMS")
	if text == "" {
		text = "1000"
	}
	rooms, err := strconv.Atoi(text)
	if err != nil || rooms < 10 || rooms >= first/RecordsPerRoom {
		t.Fatalf("CONCLAVE_BENCH_ROOMS=%q: write a number from 10 to %d", text, first/RecordsPerRoom-1)
	}
	return []int{rooms / 10, rooms}
}

// Kind is a kind of thing that Fill makes.
type Kind int

// There is one of each for each room, and RecordsPerRoom of a Record.
const (
	Customer Kind = iota + 1
	Account
	Room
	Tariff // all rates are in the first
	AccessNumber
	Token
	Conference // one that has ended
	Record     // and its stay, call and ledger entry
)

var names = map[Kind]string{Customer: "customer", Account: "account", Room: "room", Tariff: "tariff", Token: "token"}

// first is added to numbers, so that texts are of one length and sort as numbers do.
const first = 100_000_000

// ID is that of the i-th of a kind, from 1 on.
func ID(k Kind, i int) string { return prefix(k) + fmt.Sprint(first+i) }

func prefix(k Kind) string { return fmt.Sprintf("0190ab00-0000-7000-8%03d-000", k) }

// Name is that of the i-th customer, account, room, tariff or token.
func Name(k Kind, i int) string { return fmt.Sprint(names[k], " ", first+i) }

// HostCode and GuestCode lead to the i-th room, in the code space "space".
func HostCode(i int) string  { return fmt.Sprint(first + i) }
func GuestCode(i int) string { return fmt.Sprint(2*first + i) }

// Number is the i-th access number, and the prefix of the i-th rate.
func Number(i int) string { return fmt.Sprint(first + i) }

// statements write things with numbers from 1 on. {customer} stands for the id of the thing's customer,
// and so on; i is its number, and r that of its room.
var statements = []struct {
	each      int // for each room
	statement string
}{
	{1, `INSERT INTO customer (id, name, created_at) SELECT {customer}, 'customer ' || {i}, {at} FROM n`},
	{1, `INSERT INTO tariff (id, name, currency) SELECT {tariff}, 'tariff ' || {i}, 'EUR' FROM n`},
	{1, `INSERT INTO tariff_rate (tariff_id, service, prefix, begins_at, per_minute, first_s, next_s, terms)
		SELECT {first tariff}, 'conferencing', {i}, 0, 30000, 60, 60, '' FROM n`},
	{1, `INSERT INTO account (id, customer_id, name, currency, tariff_id, balance, credit_limit, reserved, blocked, max_participants, created_at)
		SELECT {account}, {customer}, 'account ' || {i}, 'EUR', {first tariff}, -300000, 1000000000, 0, 0, 0, {at} FROM n`},
	{1, `INSERT INTO room_code (code_space, code, room_id, host) SELECT 'space', {i}, {room}, 1 FROM n`},
	{1, `INSERT INTO room_code (code_space, code, room_id, host) SELECT 'space', CAST(200000000 + i AS TEXT), {room}, 0 FROM n`},
	{1, `INSERT INTO room (id, customer_id, account_id, name, code_space, host_code, guest_code, home_site, moderated, end_grace_us, lost_grace_us,
		max_participants, guest_role, entry_sound, exit_sound, announce_count, music, keys, language, version, created_at, updated_at)
		SELECT {room}, {customer}, {account}, 'room ' || {i}, 'space', {i}, CAST(200000000 + i AS TEXT), '', 0, 0, 0, 0, 'speaker', 'tone', 'tone',
		0, 0, '', '', 1, {at}, {at} FROM n`},
	{1, `INSERT INTO access_number (id, number, application, code_space, room_id, customer_id, language)
		SELECT {number}, {i}, 'conference', 'space', NULL, {customer}, '' FROM n`},
	{1, `INSERT INTO sip_user (realm, username, account_id, ha1_md5, ha1_sha256)
		SELECT 'realm', 'user ' || {i}, {account}, '0123456789abcdef0123456789abcdef', '0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef' FROM n`},
	{1, `INSERT INTO api_token (id, name, hash, role, customer_id, created_at, expires_at)
		SELECT {token}, 'token ' || {i}, 'hash ' || {i}, 'customer', {customer}, {at}, 0 FROM n`},
	{1, `INSERT INTO conference (id, room_id, customer_id, account_id, room_name, kind, site, node, incarnation, epoch, started_at, ended_at, end_reason)
		SELECT {conference}, {room}, {customer}, {account}, 'room ' || {i}, 'main', 'site', 'node', 1, 1, {at}, {at} + 1, 'empty' FROM n`},
	{RecordsPerRoom, `INSERT INTO call (id, sip_call_id, customer_id, direction, from_user, to_user, source, transport, site, node, started_at, answered_at, ended_at, sip_status, cause)
		SELECT {record}, {i}, {customer}, 'in', 'caller', {i}, '192.0.2.1:5060', 'udp', 'site', 'node', {at}, {at}, {at} + 60000000, 200, 'normal' FROM n`},
	{RecordsPerRoom, `INSERT INTO participant (id, conference_id, room_id, customer_id, account_id, call_id, role, owner, caller, called, ingress_site, ingress_node,
		focus_site, focus_node, incarnation, epoch, joined_at, left_at, cause, rate_tariff_id, rate_access_number, rate_per_minute, rate_first_s, rate_next_s, currency, reserved)
		SELECT {record}, {conference}, {room}, {customer}, {account}, {record}, 'speaker', 0, 'caller', {i}, 'site', 'node',
		'site', 'node', 1, 1, {at}, {at} + 60000000, 'normal', {first tariff}, '', 30000, 60, 60, 'EUR', 0 FROM n`},
	{RecordsPerRoom, `INSERT INTO xdr (id, conference_id, room_id, room_name, customer_id, account_id, call_id, service, caller, called, ingress_site, ingress_node,
		focus_site, focus_node, epoch, started_at, ended_at, duration_s, billed_s, rate_tariff_id, rate_access_number, rate_per_minute, rate_first_s, rate_next_s,
		amount, currency, cause, quality, recorded_at, arrived_at, export_batch)
		SELECT {record}, {conference}, {room}, 'room ' || {r}, {customer}, {account}, {record}, 'conferencing', 'caller', {i}, 'site', 'node',
		'site', 'node', 1, {at}, {at} + 60000000, 60, 60, {first tariff}, '', 30000, 60, 60, 30000, 'EUR', 'normal', '', {at} + 60000000, {at} + 60000000, 1 FROM n`},
	{RecordsPerRoom, `INSERT INTO ledger_entry (id, account_id, at, kind, amount, balance, xdr_id, reason, author)
		SELECT {record}, {account}, {at} + 60000000, 'usage', -30000, -30000 * ((i - 1) / {rooms} + 1), {record}, 'caller in room ' || {r}, 'billing' FROM n`},
}

// Fill writes so many rooms, and what belongs to them, into a database that has all tables and
// nothing in them. Its latest records are an hour old.
func Fill(t testing.TB, dsn string, rooms int) {
	t.Helper()
	began := time.Now()
	if err := fill(t.Context(), dsn, rooms, true); err != nil {
		t.Fatalf("fill a database with %d rooms: %v", rooms, err)
	}
	t.Logf("a database with %d rooms and %d records was filled within %v", rooms, rooms*RecordsPerRoom, time.Since(began).Round(time.Millisecond))
}

// FillWithoutRecords is Fill without calls, stays, usage records and ledger entries.
func FillWithoutRecords(t testing.TB, dsn string, rooms int) {
	t.Helper()
	if err := fill(t.Context(), dsn, rooms, false); err != nil {
		t.Fatalf("fill a database with %d rooms: %v", rooms, err)
	}
}

// database describes how to fill a database quickly. References are known to be valid, and indexes are rebuilt afterwards.
type database struct {
	driver, source string
	before         []string
	indexes        string // the names of those that are no constraints, and the statements that make them
}

func open(dsn string) database {
	if path, is := strings.CutPrefix(dsn, "sqlite://"); is {
		return database{"sqlite", path, []string{"PRAGMA synchronous = OFF", "PRAGMA cache_size = -200000"},
			"SELECT name, sql FROM sqlite_schema WHERE type = 'index' AND sql IS NOT NULL"}
	}
	return database{"pgx", dsn, []string{"SET session_replication_role = replica", "SET maintenance_work_mem = '256MB'"},
		"SELECT indexname, indexdef FROM pg_indexes WHERE schemaname = 'public' AND indexname NOT IN (SELECT conname FROM pg_constraint)"}
}

func fill(ctx context.Context, dsn string, rooms int, records bool) error {
	var all []string
	for _, s := range statements {
		if records || s.each != RecordsPerRoom {
			all = append(all, written(s.statement, rooms, rooms*s.each))
		}
	}
	return load(ctx, dsn, all)
}

// load runs statements without the indexes.
func load(ctx context.Context, dsn string, inserts []string) error {
	d := open(dsn)
	db, err := sql.Open(d.driver, d.source)
	if err != nil {
		return err
	}
	defer db.Close()
	db.SetMaxOpenConns(1) // what is set is set for one connection
	all := d.before
	drop, create, err := indexes(ctx, db, d.indexes)
	if err != nil {
		return err
	}
	all = append(all, drop...)
	all = append(all, inserts...)
	all = append(append(all, create...), "ANALYZE")
	for _, s := range all {
		if _, err := db.ExecContext(ctx, s); err != nil {
			return fmt.Errorf("%w in %s", err, s)
		}
	}
	return nil
}

// indexes are the statements that drop them and make them again.
func indexes(ctx context.Context, db *sql.DB, query string) (drop, create []string, err error) {
	r, err := db.QueryContext(ctx, query)
	if err != nil {
		return nil, nil, err
	}
	defer r.Close()
	for r.Next() {
		var name, statement string
		if err := r.Scan(&name, &statement); err != nil {
			return nil, nil, err
		}
		drop, create = append(drop, "DROP INDEX "+name), append(create, statement)
	}
	return drop, create, r.Err()
}

// written is a statement with SQL in place of the names in braces.
func written(statement string, rooms, total int) string {
	room := fmt.Sprintf("((i - 1) %% %d + 1)", rooms) // records go round the rooms
	number := func(n string) string { return fmt.Sprintf("CAST(%d + %s AS TEXT)", first, n) }
	latest := time.Now().Add(-time.Hour).UnixMicro()
	pairs := []string{"{i}", number("i"), "{r}", number(room), "{rooms}", fmt.Sprint(rooms),
		"{at}", fmt.Sprintf("(%d - (%d - i) * 10000000)", latest, total), // 10 s from one to the next
		"{first tariff}", "'" + ID(Tariff, 1) + "'"}
	for name, k := range map[string]Kind{"customer": Customer, "account": Account, "room": Room, "tariff": Tariff, "number": AccessNumber, "token": Token, "conference": Conference} {
		pairs = append(pairs, "{"+name+"}", fmt.Sprintf("'%s' || %s", prefix(k), number(room)))
	}
	pairs = append(pairs, "{record}", fmt.Sprintf("'%s' || %s", prefix(Record), number("i")))
	return fmt.Sprintf("WITH RECURSIVE n(i) AS (SELECT CAST(1 AS BIGINT) UNION ALL SELECT i + 1 FROM n WHERE i < %d) ", total) +
		strings.NewReplacer(pairs...).Replace(statement)
}
