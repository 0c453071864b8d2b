package sqlstore

import (
	"slices"
	"strings"
	"testing"
)

// generatedColumns have ids and names of nodes, in any table.
const generatedColumns = `id customer_id account_id room_id conference_id call_id participant_id tariff_id product_id site node currency`

// unerasedColumns has every table, with the other text columns that an erasure neither changes nor reports.
var unerasedColumns = map[string]string{
	// Records: enumerations, prices and statistics.
	"call":              "direction transport cause root_id handler",
	"call_step":         "step outcome",
	"conference":        "kind end_reason",
	"conference_event":  "kind",
	"participant":       stayTerms + " role leg carriage",
	"xdr":               stayTerms + " quality corrected_cause carrier cost_currency",
	"recording":         "format reason root_id",
	"recording_segment": "recording_id path tracks reason detail",
	"recording_link":    "recording_id hash",
	"transcript":        "language",
	"transcript_line":   "transcript_id",
	"webhook_event":     "webhook_id destination type",
	"trail_entry":       "token_customer_id operation kind",
	"revision":          "state",
	"erasure":           "requester body deferred_under",
	// The manual names these exceptions.
	"ledger_entry": "kind xdr_id book author",
	"legal_hold":   "notations reason",
	"change":       "entity name detail", // replicas need it, for a day
	// Package personaldata erases the office state, of which this is a copy.
	"office_record": "kind owner value",

	// Configuration that goes with its row.
	"customer": "blocked_by sip_domain",
	"account":  "blocked_by",
	"sip_user": "realm ha1_md5 ha1_sha256 extension extension_owner pickup_group voice_mail record_calls " +
		"pbx_host pbx_transport pbx_second_host pbx_second_transport",
	"person":                  "role password link authenticator recovery_codes issuer employee_role user_key",
	"api_token":               "hash role person_id customers ceiling employee_role user_key",
	"room_owner":              "person_id",
	"access_number":           "application application_id code_space language languages trusted",
	"callback_phone":          "pin",
	"customer_callback_phone": "pin",
	"call_group":              "extension",
	"application":             "secret trusted home_site dialect carriers",
	"webhook":                 "secret old_secrets events",
	"customer_prompt":         "language",
	"prompt_sound":            "prompt_id sound",
	"brand":                   "colour logo_id",
	"brand_logo":              "image",
	"call_rule":               "source transport action",
	"office":                  "",
	"contact":                 "",
	"blocked_caller":          "",
	"call_link":               "",
	"room": `code_space host_code guest_code home_site guest_role entry_sound exit_sound keys language record_mode record_format
		schedule after_cut interpretation captions`,
	"carrier": `name address transport password before_number codecs transport_override from_domain identity_header privacy proxy
		redirects redirect_hosts srtp tls_name tls_ca forwarded_caller_id`,

	// These are about no person.
	"tariff": "name removed_name", "rate": "service access_number", "tariff_rate": "service prefix terms", "product": "name",
	"product_service": "service prefix", "route": "carrier_id prefix part zone kind country",
	"room_code": "code_space code", "room_epoch": "",
	"code_guess": "code_space code", "node_run": "", "node_address": "cluster_name address", "credit_part": "", "lease": "",
	"call_spending": "", "export_place": "", "recording_removal": "", "late_delivery": "", "copy_state": "what", "once": "name run",
	"database_identity": "origin server", "database_rewind": "journal", "journal_checkpoint": "journal server_run",
	"journal_copy": "holder", "push_gateway": "provider app url secret", "skipped_setup_step": "step", "goose_db_version": "tstamp",
	"retention": "", "pruning": "holder last_call last_conference", "count_change": "", "acme_item": "name sealed", "acme_lease": "name",
}

const stayTerms = "ingress_site ingress_node focus_site focus_node service cause rate_tariff_id rate_access_number rate_terms"

func TestEveryColumnIsClassifiedForErasure(t *testing.T) {
	t.Parallel()
	columns, err := all(t.Context(), openMigrated(t, onSQLite.Copy(t)), "columns", scanPair,
		`SELECT t.name, CASE WHEN c.type = 'INTEGER' THEN 'id' ELSE c.name END FROM sqlite_schema t, pragma_table_info(t.name) c
		WHERE t.type = 'table' AND t.name NOT LIKE 'sqlite%'`)
	if err != nil || len(columns) < 500 {
		t.Fatalf("%d columns, %v", len(columns), err)
	}
	handled := map[[2]string]bool{}
	for _, table := range slices.Concat(recordTables, configurationTables) {
		for _, c := range table.columns() {
			handled[[2]string{table.name, c.name}] = true
		}
	}
	for _, c := range columns {
		others, known := unerasedColumns[c[0]]
		if !known || !handled[c] && !slices.Contains(strings.Fields(generatedColumns+" "+others), c[1]) {
			t.Errorf("%s.%s: if it can name a person, add it to personal_tables.go, and otherwise to unerasedColumns", c[0], c[1])
		}
	}
}
