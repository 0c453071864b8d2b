-- Generated from migrations/ by TestBaselineEqualsTheMigrations. Do not edit.

CREATE TABLE goose_db_version (
		id INTEGER PRIMARY KEY AUTOINCREMENT,
		version_id INTEGER NOT NULL,
		is_applied INTEGER NOT NULL,
		tstamp TIMESTAMP DEFAULT (datetime('now'))
	);

CREATE TABLE once (
    name TEXT NOT NULL PRIMARY KEY,
    run TEXT NOT NULL,
    done_at INTEGER NOT NULL
) STRICT;

CREATE TABLE customer (
    id TEXT NOT NULL PRIMARY KEY,
    name TEXT NOT NULL UNIQUE CHECK (name <> ''),
    created_at INTEGER NOT NULL
, removed_at INTEGER NOT NULL DEFAULT 0, removed_name TEXT NOT NULL DEFAULT '', blocked_by TEXT NOT NULL DEFAULT '', sip_domain TEXT NOT NULL DEFAULT '') STRICT;

CREATE TABLE tariff (
    id TEXT NOT NULL PRIMARY KEY,
    name TEXT NOT NULL UNIQUE CHECK (name <> ''),
    currency TEXT NOT NULL CHECK (length(currency) = 3), free_waiting INTEGER NOT NULL DEFAULT 0, removed_at INTEGER NOT NULL DEFAULT 0, removed_name TEXT NOT NULL DEFAULT '',
    UNIQUE (id, currency)
) STRICT;

CREATE TABLE rate (
    tariff_id TEXT NOT NULL REFERENCES tariff (id),
    service TEXT NOT NULL,
    access_number TEXT NOT NULL,
    per_minute INTEGER NOT NULL CHECK (per_minute >= 0),
    first_s INTEGER NOT NULL CHECK (first_s >= 1),
    next_s INTEGER NOT NULL CHECK (next_s >= 1),
    PRIMARY KEY (tariff_id, service, access_number)
) STRICT;

CREATE TABLE account (
    id TEXT NOT NULL PRIMARY KEY,
    customer_id TEXT NOT NULL REFERENCES customer (id),
    name TEXT NOT NULL UNIQUE CHECK (name <> ''),
    currency TEXT NOT NULL CHECK (length(currency) = 3),
    tariff_id TEXT NOT NULL,
    -- Bounds within which balance + credit_limit - reserved stays in 64 bits.
    balance INTEGER NOT NULL CHECK (balance BETWEEN -4000000000000000000 AND 4000000000000000000),
    credit_limit INTEGER NOT NULL CHECK (credit_limit BETWEEN 0 AND 1000000000000000000),
    reserved INTEGER NOT NULL CHECK (reserved BETWEEN 0 AND 4000000000000000000),
    blocked INTEGER NOT NULL CHECK (blocked IN (0, 1)),
    max_participants INTEGER NOT NULL CHECK (max_participants >= 0),
    created_at INTEGER NOT NULL, product_id TEXT REFERENCES product (id), low_balance INTEGER, offline_credit INTEGER CHECK (offline_credit >= 0), calls_to TEXT NOT NULL DEFAULT '', calls_price INTEGER NOT NULL DEFAULT 500000, calls_at_once INTEGER NOT NULL DEFAULT 5, calls_a_day INTEGER NOT NULL DEFAULT 20000000, calls_from TEXT NOT NULL DEFAULT '', removed_at INTEGER NOT NULL DEFAULT 0, removed_name TEXT NOT NULL DEFAULT '', leased INTEGER NOT NULL DEFAULT 0, ad_hoc_off INTEGER NOT NULL DEFAULT 0, video_off INTEGER NOT NULL DEFAULT 0, max_video_participants INTEGER NOT NULL DEFAULT 0, blocked_by TEXT NOT NULL DEFAULT '', ends_calls INTEGER NOT NULL DEFAULT 0, max_call_s INTEGER NOT NULL DEFAULT 0, max_inbound INTEGER NOT NULL DEFAULT 0,
    FOREIGN KEY (tariff_id, currency) REFERENCES tariff (id, currency),
    -- What belongs to an account belongs to its customer and is paid in its currency.
    UNIQUE (id, customer_id),
    UNIQUE (id, customer_id, currency)
) STRICT;

CREATE INDEX account_customer ON account (customer_id, id);

CREATE TABLE ledger_entry (
    id TEXT NOT NULL PRIMARY KEY,
    account_id TEXT NOT NULL REFERENCES account (id),
    at INTEGER NOT NULL,
    kind TEXT NOT NULL CHECK (kind IN ('usage', 'top-up', 'adjustment')),
    amount INTEGER NOT NULL,
    balance INTEGER NOT NULL,
    xdr_id TEXT NOT NULL,
    reason TEXT NOT NULL,
    author TEXT NOT NULL
, book TEXT NOT NULL DEFAULT '') STRICT;

CREATE INDEX ledger_entry_account ON ledger_entry (account_id, id);

CREATE UNIQUE INDEX ledger_entry_usage ON ledger_entry (xdr_id) WHERE kind = 'usage' AND xdr_id <> '';

CREATE TABLE call_rule (
    id TEXT NOT NULL PRIMARY KEY,
    position INTEGER NOT NULL UNIQUE,
    source TEXT NOT NULL,
    transport TEXT NOT NULL,
    called TEXT NOT NULL,
    action TEXT NOT NULL CHECK (action IN ('trust', 'digest', 'refuse'))
) STRICT;

CREATE TABLE sip_user (
    realm TEXT NOT NULL,
    username TEXT NOT NULL,
    account_id TEXT NOT NULL REFERENCES account (id),
    ha1_md5 TEXT NOT NULL,
    ha1_sha256 TEXT NOT NULL, calls_out INTEGER NOT NULL DEFAULT 0, name TEXT NOT NULL DEFAULT '', number TEXT NOT NULL DEFAULT '', id TEXT NOT NULL DEFAULT '', extension TEXT NOT NULL DEFAULT '', extension_owner TEXT NOT NULL DEFAULT '', pickup_group TEXT NOT NULL DEFAULT '', voice_mail TEXT NOT NULL DEFAULT '', email TEXT NOT NULL DEFAULT '', pbx INTEGER NOT NULL DEFAULT 0, pbx_host TEXT NOT NULL DEFAULT '', pbx_port INTEGER NOT NULL DEFAULT 0, pbx_transport TEXT NOT NULL DEFAULT '', pbx_second_host TEXT NOT NULL DEFAULT '', pbx_second_port INTEGER NOT NULL DEFAULT 0, pbx_second_transport TEXT NOT NULL DEFAULT '', pbx_trust_udp INTEGER NOT NULL DEFAULT 0, pbx_channels INTEGER NOT NULL DEFAULT 0, pbx_fallback TEXT NOT NULL DEFAULT '', devices TEXT NOT NULL DEFAULT '', record_calls TEXT NOT NULL DEFAULT '',
    PRIMARY KEY (realm, username)
) STRICT;

CREATE TABLE api_token (
    id TEXT NOT NULL PRIMARY KEY,
    name TEXT NOT NULL,
    hash TEXT NOT NULL UNIQUE,
    role TEXT NOT NULL CHECK (role IN ('operator', 'customer', 'readonly')),
    customer_id TEXT REFERENCES customer (id),
    created_at INTEGER NOT NULL,
    expires_at INTEGER NOT NULL, person_id TEXT NOT NULL DEFAULT '', device TEXT NOT NULL DEFAULT '', account_id TEXT NOT NULL DEFAULT '', customers TEXT NOT NULL DEFAULT '', ceiling TEXT NOT NULL DEFAULT '', employee_role TEXT NOT NULL DEFAULT '', user_key TEXT NOT NULL DEFAULT '',
    CHECK ((role = 'operator') = (customer_id IS NULL))
) STRICT;

CREATE TABLE room_code (
    code_space TEXT NOT NULL CHECK (code_space <> ''),
    code TEXT NOT NULL CHECK (length(code) BETWEEN 4 AND 12),
    room_id TEXT NOT NULL,
    host INTEGER NOT NULL CHECK (host IN (0, 1)),
    PRIMARY KEY (code_space, code)
) STRICT;

CREATE INDEX room_code_room ON room_code (room_id);

CREATE TABLE room (
    id TEXT NOT NULL PRIMARY KEY,
    customer_id TEXT NOT NULL,
    account_id TEXT NOT NULL,
    name TEXT NOT NULL CHECK (name <> ''),
    code_space TEXT NOT NULL,
    host_code TEXT NOT NULL,
    guest_code TEXT NOT NULL,
    home_site TEXT NOT NULL,
    moderated INTEGER NOT NULL CHECK (moderated IN (0, 1)),
    end_grace_us INTEGER NOT NULL CHECK (end_grace_us >= 0),
    lost_grace_us INTEGER NOT NULL CHECK (lost_grace_us >= 0),
    max_participants INTEGER NOT NULL CHECK (max_participants >= 0),
    guest_role TEXT NOT NULL,
    entry_sound TEXT NOT NULL,
    exit_sound TEXT NOT NULL,
    announce_count INTEGER NOT NULL CHECK (announce_count IN (0, 1)),
    music INTEGER NOT NULL CHECK (music IN (0, 1)),
    keys TEXT NOT NULL,
    language TEXT NOT NULL,
    version INTEGER NOT NULL CHECK (version >= 1),
    created_at INTEGER NOT NULL,
    updated_at INTEGER NOT NULL, record_mode TEXT NOT NULL DEFAULT '', record_format TEXT NOT NULL DEFAULT '', record_tracks INTEGER NOT NULL DEFAULT 0 CHECK (record_tracks IN (0, 1)), record_silent INTEGER NOT NULL DEFAULT 0 CHECK (record_silent IN (0, 1)), record_retention INTEGER NOT NULL DEFAULT 0 CHECK (record_retention >= 0), calls TEXT NOT NULL DEFAULT '', call_back INTEGER NOT NULL DEFAULT 0, schedule TEXT NOT NULL DEFAULT '', after_cut TEXT NOT NULL DEFAULT '', video INTEGER NOT NULL DEFAULT 0, max_video_senders INTEGER NOT NULL DEFAULT 0, lobby INTEGER NOT NULL DEFAULT 0, interpretation TEXT NOT NULL DEFAULT '', captions TEXT NOT NULL DEFAULT '', run_over INTEGER NOT NULL DEFAULT 0, alone_timeout_us INTEGER NOT NULL DEFAULT 0, chat_history INTEGER NOT NULL DEFAULT 0,
    CHECK (host_code <> guest_code),
    FOREIGN KEY (account_id, customer_id) REFERENCES account (id, customer_id),
    FOREIGN KEY (code_space, host_code) REFERENCES room_code (code_space, code),
    FOREIGN KEY (code_space, guest_code) REFERENCES room_code (code_space, code)
) STRICT;

CREATE INDEX room_customer ON room (customer_id, id);

CREATE INDEX room_account ON room (account_id);

CREATE INDEX room_host_code ON room (code_space, host_code);

CREATE INDEX room_guest_code ON room (code_space, guest_code);

CREATE TABLE access_number (
    id TEXT NOT NULL PRIMARY KEY,
    number TEXT NOT NULL UNIQUE CHECK (number <> ''),
    application TEXT NOT NULL,
    code_space TEXT NOT NULL CHECK (code_space <> ''),
    room_id TEXT REFERENCES room (id) ON DELETE SET NULL,
    customer_id TEXT REFERENCES customer (id),
    language TEXT NOT NULL
, early_media INTEGER NOT NULL DEFAULT 0 CHECK (early_media IN (0, 1)), account_id TEXT REFERENCES account (id), contact TEXT NOT NULL DEFAULT '', trusted TEXT NOT NULL DEFAULT '', elsewhere INTEGER NOT NULL DEFAULT 0, languages TEXT NOT NULL DEFAULT '', application_id TEXT REFERENCES application (id), shows_withheld INTEGER NOT NULL DEFAULT 0) STRICT;

CREATE INDEX access_number_room ON access_number (room_id);

CREATE TABLE room_epoch (
    room_id TEXT NOT NULL PRIMARY KEY,
    epoch INTEGER NOT NULL CHECK (epoch >= 0)
) STRICT;

CREATE TABLE node_run (
    node TEXT NOT NULL,
    incarnation INTEGER NOT NULL,
    site TEXT NOT NULL,
    started_at INTEGER NOT NULL,
    heartbeat_at INTEGER NOT NULL,
    stopped_at INTEGER NOT NULL, heartbeat_steady INTEGER NOT NULL DEFAULT 0, lost_at INTEGER NOT NULL DEFAULT 0, protocol_level INTEGER NOT NULL DEFAULT 0,
    PRIMARY KEY (node, incarnation)
) STRICT;

CREATE TABLE conference (
    id TEXT NOT NULL PRIMARY KEY,
    room_id TEXT NOT NULL,
    customer_id TEXT NOT NULL,
    account_id TEXT NOT NULL,
    room_name TEXT NOT NULL,
    kind TEXT NOT NULL CHECK (kind IN ('main', 'local')),
    site TEXT NOT NULL,
    node TEXT NOT NULL,
    incarnation INTEGER NOT NULL,
    epoch INTEGER NOT NULL CHECK (epoch >= 0),
    started_at INTEGER NOT NULL,
    ended_at INTEGER NOT NULL,
    end_reason TEXT NOT NULL, two_party INTEGER NOT NULL DEFAULT 0,
    FOREIGN KEY (account_id, customer_id) REFERENCES account (id, customer_id)
) STRICT;

CREATE UNIQUE INDEX conference_one_open_main ON conference (room_id) WHERE kind = 'main' AND ended_at = 0;

CREATE INDEX conference_customer ON conference (customer_id, id);

CREATE INDEX conference_room ON conference (room_id, id);

CREATE INDEX conference_open ON conference (node, incarnation) WHERE ended_at = 0;

CREATE TABLE conference_event (
    conference_id TEXT NOT NULL REFERENCES conference (id),
    seq INTEGER NOT NULL CHECK (seq >= 1),
    at INTEGER NOT NULL,
    kind TEXT NOT NULL,
    participant_id TEXT NOT NULL,
    actor TEXT NOT NULL,
    detail TEXT NOT NULL,
    PRIMARY KEY (conference_id, seq)
) STRICT;

CREATE TABLE participant (
    id TEXT NOT NULL PRIMARY KEY,
    conference_id TEXT REFERENCES conference (id),
    room_id TEXT NOT NULL,
    customer_id TEXT NOT NULL,
    account_id TEXT NOT NULL,
    call_id TEXT NOT NULL,
    role TEXT NOT NULL,
    owner INTEGER NOT NULL CHECK (owner IN (0, 1)),
    caller TEXT NOT NULL,
    called TEXT NOT NULL,
    ingress_site TEXT NOT NULL,
    ingress_node TEXT NOT NULL,
    focus_site TEXT NOT NULL,
    focus_node TEXT NOT NULL,
    incarnation INTEGER NOT NULL,
    epoch INTEGER NOT NULL CHECK (epoch >= 0),
    joined_at INTEGER NOT NULL,
    left_at INTEGER NOT NULL,
    cause TEXT NOT NULL,
    rate_tariff_id TEXT NOT NULL,
    rate_access_number TEXT NOT NULL,
    rate_per_minute INTEGER NOT NULL,
    rate_first_s INTEGER NOT NULL,
    rate_next_s INTEGER NOT NULL,
    currency TEXT NOT NULL,
    reserved INTEGER NOT NULL CHECK (reserved >= 0), ingress_term INTEGER NOT NULL DEFAULT 0, rate_terms TEXT NOT NULL DEFAULT '', leg TEXT NOT NULL DEFAULT '', joined_steady INTEGER NOT NULL DEFAULT 0, called_out INTEGER NOT NULL DEFAULT 0, service TEXT NOT NULL DEFAULT 'conferencing', carriage TEXT NOT NULL DEFAULT '', waited_s INTEGER NOT NULL DEFAULT 0, reserved_conferencing INTEGER NOT NULL DEFAULT 0, concealed INTEGER NOT NULL DEFAULT 0, user_key TEXT NOT NULL DEFAULT '', user_name TEXT NOT NULL DEFAULT '', awaits_media INTEGER NOT NULL DEFAULT 0,
    CHECK (left_at = 0 OR reserved = 0),
    FOREIGN KEY (account_id, customer_id, currency) REFERENCES account (id, customer_id, currency)
) STRICT;

CREATE INDEX participant_conference ON participant (conference_id, id);

CREATE INDEX participant_customer ON participant (customer_id, id);

CREATE INDEX participant_paying ON participant (account_id) WHERE left_at = 0;

CREATE TABLE xdr (
    id TEXT NOT NULL PRIMARY KEY,
    conference_id TEXT NOT NULL,
    room_id TEXT NOT NULL,
    room_name TEXT NOT NULL,
    customer_id TEXT NOT NULL,
    account_id TEXT NOT NULL,
    call_id TEXT NOT NULL,
    service TEXT NOT NULL,
    caller TEXT NOT NULL,
    called TEXT NOT NULL,
    ingress_site TEXT NOT NULL,
    ingress_node TEXT NOT NULL,
    focus_site TEXT NOT NULL,
    focus_node TEXT NOT NULL,
    epoch INTEGER NOT NULL,
    started_at INTEGER NOT NULL,
    ended_at INTEGER NOT NULL,
    duration_s INTEGER NOT NULL CHECK (duration_s >= 0),
    billed_s INTEGER NOT NULL CHECK (billed_s >= 0),
    rate_tariff_id TEXT NOT NULL,
    rate_access_number TEXT NOT NULL,
    rate_per_minute INTEGER NOT NULL,
    rate_first_s INTEGER NOT NULL,
    rate_next_s INTEGER NOT NULL,
    amount INTEGER NOT NULL CHECK (amount >= 0),
    currency TEXT NOT NULL,
    cause TEXT NOT NULL,
    quality TEXT NOT NULL,
    recorded_at INTEGER NOT NULL
, inbound_mos INTEGER NOT NULL DEFAULT 0, inbound_mos_worst INTEGER NOT NULL DEFAULT 0, inbound_loss INTEGER NOT NULL DEFAULT 0, outbound_mos INTEGER NOT NULL DEFAULT 0, outbound_mos_worst INTEGER NOT NULL DEFAULT 0, outbound_loss INTEGER NOT NULL DEFAULT 0, rate_terms TEXT NOT NULL DEFAULT '', provisional INTEGER NOT NULL DEFAULT 0 CHECK (provisional IN (0, 1)), corrected_at INTEGER NOT NULL DEFAULT 0, corrected_ended_at INTEGER NOT NULL DEFAULT 0, corrected_duration_s INTEGER NOT NULL DEFAULT 0, corrected_billed_s INTEGER NOT NULL DEFAULT 0, corrected_amount INTEGER NOT NULL DEFAULT 0, corrected_cause TEXT NOT NULL DEFAULT '', arrived_at INTEGER NOT NULL DEFAULT 0, export_batch INTEGER NOT NULL DEFAULT 0, correction_batch INTEGER NOT NULL DEFAULT 0, carrier TEXT NOT NULL DEFAULT '', cost INTEGER NOT NULL DEFAULT 0, cost_currency TEXT NOT NULL DEFAULT '', waited_s INTEGER NOT NULL DEFAULT 0, concealed INTEGER NOT NULL DEFAULT 0, user_key TEXT NOT NULL DEFAULT '', user_name TEXT NOT NULL DEFAULT '', anonymized INTEGER NOT NULL DEFAULT 0) STRICT;

CREATE TABLE call (
    id TEXT NOT NULL PRIMARY KEY,
    sip_call_id TEXT NOT NULL,
    customer_id TEXT NOT NULL,
    direction TEXT NOT NULL,
    from_user TEXT NOT NULL,
    to_user TEXT NOT NULL,
    source TEXT NOT NULL,
    transport TEXT NOT NULL,
    site TEXT NOT NULL,
    node TEXT NOT NULL,
    started_at INTEGER NOT NULL,
    answered_at INTEGER NOT NULL,
    ended_at INTEGER NOT NULL,
    sip_status INTEGER NOT NULL,
    cause TEXT NOT NULL
, q850 INTEGER NOT NULL DEFAULT 0, concealed INTEGER NOT NULL DEFAULT 0, guest INTEGER NOT NULL DEFAULT 0, user_key TEXT NOT NULL DEFAULT '', trace TEXT NOT NULL DEFAULT '', root_id TEXT NOT NULL DEFAULT '', from_carrier INTEGER NOT NULL DEFAULT 0, handler TEXT NOT NULL DEFAULT '') STRICT;

CREATE INDEX call_open ON call (node) WHERE ended_at = 0;

CREATE TABLE call_step (
    call_id TEXT NOT NULL REFERENCES call (id),
    seq INTEGER NOT NULL CHECK (seq >= 1),
    at INTEGER NOT NULL,
    step TEXT NOT NULL,
    outcome TEXT NOT NULL,
    detail TEXT NOT NULL,
    PRIMARY KEY (call_id, seq)
) STRICT;

CREATE TABLE change (
    at INTEGER NOT NULL,
    id TEXT NOT NULL,
    entity TEXT NOT NULL,
    name TEXT NOT NULL, detail TEXT NOT NULL DEFAULT '',
    PRIMARY KEY (at, id)
) STRICT;

CREATE TABLE copy_state (
    what TEXT NOT NULL PRIMARY KEY,
    at INTEGER NOT NULL
) STRICT;

CREATE INDEX participant_of_run ON participant (ingress_node, incarnation) WHERE left_at = 0;

CREATE TABLE recording (
    id TEXT NOT NULL PRIMARY KEY,
    customer_id TEXT NOT NULL REFERENCES customer (id),
    room_id TEXT NOT NULL,
    conference_id TEXT NOT NULL,
    room_name TEXT NOT NULL,
    format TEXT NOT NULL,
    tracks INTEGER NOT NULL CHECK (tracks IN (0, 1)),
    announced INTEGER NOT NULL CHECK (announced IN (0, 1)),
    retention INTEGER NOT NULL CHECK (retention >= 0),
    started_at INTEGER NOT NULL,
    started_by TEXT NOT NULL,
    stopped_at INTEGER NOT NULL,
    stopped_by TEXT NOT NULL,
    reason TEXT NOT NULL,
    removed_at INTEGER NOT NULL,
    removed_by TEXT NOT NULL
, root_id TEXT NOT NULL DEFAULT '', first_user TEXT NOT NULL DEFAULT '', second_user TEXT NOT NULL DEFAULT '') STRICT;

CREATE INDEX recording_customer ON recording (customer_id, id);

CREATE INDEX recording_room ON recording (room_id, id);

CREATE INDEX recording_conference ON recording (conference_id, id);

CREATE INDEX recording_open ON recording (started_at) WHERE stopped_at = 0;

CREATE INDEX recording_kept ON recording (stopped_at) WHERE removed_at = 0;

CREATE INDEX recording_removed ON recording (removed_at) WHERE removed_at <> 0;

CREATE TABLE recording_segment (
    id TEXT NOT NULL PRIMARY KEY,
    recording_id TEXT NOT NULL REFERENCES recording (id),
    number INTEGER NOT NULL CHECK (number >= 1),
    conference_id TEXT NOT NULL,
    site TEXT NOT NULL,
    node TEXT NOT NULL,
    incarnation INTEGER NOT NULL,
    path TEXT NOT NULL,
    started_at INTEGER NOT NULL,
    ended_at INTEGER NOT NULL,
    length_us INTEGER NOT NULL CHECK (length_us >= 0),
    octets INTEGER NOT NULL CHECK (octets >= 0),
    gaps INTEGER NOT NULL CHECK (gaps >= 0),
    gap_us INTEGER NOT NULL CHECK (gap_us >= 0),
    tracks TEXT NOT NULL,
    reason TEXT NOT NULL,
    detail TEXT NOT NULL
) STRICT;

CREATE INDEX recording_segment_recording ON recording_segment (recording_id, number, id);

CREATE INDEX recording_segment_conference ON recording_segment (conference_id);

CREATE INDEX recording_segment_open ON recording_segment (node) WHERE ended_at = 0;

CREATE TABLE tariff_rate (
    tariff_id TEXT NOT NULL REFERENCES tariff (id),
    service TEXT NOT NULL,
    prefix TEXT NOT NULL,
    begins_at INTEGER NOT NULL CHECK (begins_at >= 0),
    per_minute INTEGER NOT NULL CHECK (per_minute >= 0),
    first_s INTEGER NOT NULL CHECK (first_s >= 1),
    next_s INTEGER NOT NULL CHECK (next_s >= 1),
    terms TEXT NOT NULL,
    PRIMARY KEY (tariff_id, service, prefix, begins_at)
) STRICT;

CREATE TABLE product (
    id TEXT NOT NULL PRIMARY KEY,
    name TEXT NOT NULL UNIQUE CHECK (name <> ''),
    currency TEXT NOT NULL CHECK (length(currency) = 3),
    UNIQUE (id, currency)
) STRICT;

CREATE TABLE product_service (
    product_id TEXT NOT NULL,
    service TEXT NOT NULL,
    prefix TEXT NOT NULL,
    tariff_id TEXT NOT NULL,
    currency TEXT NOT NULL,
    PRIMARY KEY (product_id, service, prefix),
    FOREIGN KEY (product_id, currency) REFERENCES product (id, currency),
    FOREIGN KEY (tariff_id, currency) REFERENCES tariff (id, currency)
) STRICT;

CREATE INDEX xdr_corrected ON xdr (corrected_at, id) WHERE corrected_at <> 0;

CREATE TABLE webhook (
    id TEXT NOT NULL PRIMARY KEY,
    customer_id TEXT NOT NULL REFERENCES customer (id),
    url TEXT NOT NULL CHECK (url <> ''),
    secret TEXT NOT NULL CHECK (secret <> ''),
    events TEXT NOT NULL,
    created_at INTEGER NOT NULL
, old_secrets TEXT NOT NULL DEFAULT '') STRICT;

CREATE INDEX webhook_customer ON webhook (customer_id, id);

CREATE TABLE webhook_event (
    id TEXT NOT NULL PRIMARY KEY,
    webhook_id TEXT NOT NULL REFERENCES webhook (id) ON DELETE CASCADE,
    destination TEXT NOT NULL,
    type TEXT NOT NULL,
    at INTEGER NOT NULL,
    data TEXT NOT NULL,
    attempts INTEGER NOT NULL,
    due_at INTEGER NOT NULL,
    ended_at INTEGER NOT NULL,
    error TEXT NOT NULL,
    CHECK (due_at = 0 OR ended_at = 0)
) STRICT;

CREATE INDEX webhook_event_webhook ON webhook_event (webhook_id, id);

CREATE INDEX webhook_event_due ON webhook_event (due_at) WHERE due_at <> 0;

CREATE INDEX webhook_event_ended ON webhook_event (ended_at) WHERE ended_at <> 0;

CREATE INDEX xdr_ended ON xdr (ended_at, id);

CREATE INDEX xdr_account_ended ON xdr (account_id, ended_at, id);

CREATE INDEX xdr_customer_ended ON xdr (customer_id, ended_at, id);

CREATE INDEX xdr_room_ended ON xdr (room_id, ended_at, id);

CREATE TABLE credit_part (
    site TEXT NOT NULL,
    node TEXT NOT NULL,
    parts INTEGER NOT NULL CHECK (parts >= 0),
    PRIMARY KEY (site, node)
) STRICT;

CREATE INDEX ledger_entry_made ON ledger_entry (at) WHERE kind <> 'usage';

CREATE INDEX sip_user_name ON sip_user (username);

CREATE INDEX xdr_exported ON xdr (export_batch, arrived_at, id);

CREATE INDEX xdr_correction_exported ON xdr (correction_batch, corrected_at, id) WHERE corrected_at <> 0;

CREATE INDEX room_name ON room (name, id);

CREATE INDEX room_customer_name ON room (customer_id, name, id);

CREATE INDEX access_number_customer ON access_number (customer_id, id);

CREATE INDEX access_number_customer_space ON access_number (customer_id, code_space);

CREATE INDEX access_number_shared ON access_number (id) WHERE customer_id IS NULL;

CREATE INDEX access_number_shared_space ON access_number (code_space) WHERE customer_id IS NULL;

CREATE INDEX conference_running ON conference (id) WHERE ended_at = 0;

CREATE INDEX conference_running_customer ON conference (customer_id, id) WHERE ended_at = 0;

CREATE INDEX conference_running_room ON conference (room_id, id) WHERE ended_at = 0;

CREATE INDEX call_by_start ON call (started_at, id);

CREATE INDEX call_customer_start ON call (customer_id, started_at, id);

CREATE INDEX xdr_customer_exported ON xdr (customer_id, export_batch, arrived_at, id);

CREATE INDEX xdr_account_exported ON xdr (account_id, export_batch, arrived_at, id);

CREATE INDEX xdr_room_exported ON xdr (room_id, export_batch, arrived_at, id);

CREATE INDEX access_number_common ON access_number (id) WHERE customer_id IS NULL AND room_id IS NULL;

CREATE INDEX access_number_common_space ON access_number (code_space) WHERE customer_id IS NULL AND room_id IS NULL;

CREATE TABLE code_guess (
    customer_id TEXT NOT NULL,
    code_space TEXT NOT NULL,
    code TEXT NOT NULL,
    at INTEGER NOT NULL,
    PRIMARY KEY (customer_id, code_space, code)
) STRICT;

CREATE INDEX access_number_space ON access_number (code_space, customer_id);

CREATE TABLE trail_entry (
    id TEXT NOT NULL PRIMARY KEY,
    at INTEGER NOT NULL,
    customer_id TEXT NOT NULL,
    who TEXT NOT NULL,
    token_id TEXT NOT NULL,
    token_customer_id TEXT NOT NULL,
    address TEXT NOT NULL,
    site TEXT NOT NULL,
    node TEXT NOT NULL,
    operation TEXT NOT NULL,
    kind TEXT NOT NULL,
    object_id TEXT NOT NULL,
    object_name TEXT NOT NULL,
    fields TEXT NOT NULL,
    refused INTEGER NOT NULL,
    omitted INTEGER NOT NULL
) STRICT;

CREATE INDEX trail_entry_at ON trail_entry (at, id);

CREATE INDEX trail_entry_customer ON trail_entry (customer_id, at, id);

CREATE INDEX trail_entry_who ON trail_entry (who, at, id);

CREATE INDEX trail_entry_token ON trail_entry (token_id, at, id);

CREATE INDEX trail_entry_object ON trail_entry (object_id, at, id);

CREATE INDEX trail_entry_object_name ON trail_entry (object_name, at, id);

CREATE INDEX trail_entry_operation ON trail_entry (operation, at, id);

CREATE TABLE carrier (
    id TEXT NOT NULL PRIMARY KEY,
    name TEXT NOT NULL UNIQUE CHECK (name <> ''),
    address TEXT NOT NULL,
    transport TEXT NOT NULL CHECK (transport IN ('udp', 'tcp')),
    username TEXT NOT NULL,
    password TEXT NOT NULL,
    before_number TEXT NOT NULL,
    codecs TEXT NOT NULL,
    tariff_id TEXT REFERENCES tariff (id),
    off INTEGER NOT NULL CHECK (off IN (0, 1))
, registers INTEGER NOT NULL DEFAULT 0, at_once INTEGER NOT NULL DEFAULT 0, per_second INTEGER NOT NULL DEFAULT 0, transport_override TEXT NOT NULL DEFAULT '', from_domain TEXT NOT NULL DEFAULT '', from_user TEXT NOT NULL DEFAULT '', identity_header TEXT NOT NULL DEFAULT '', privacy TEXT NOT NULL DEFAULT '', proxy TEXT NOT NULL DEFAULT '', login_name TEXT NOT NULL DEFAULT '', headers TEXT NOT NULL DEFAULT '', redirects TEXT NOT NULL DEFAULT '', redirect_hosts TEXT NOT NULL DEFAULT '', srtp TEXT NOT NULL DEFAULT '', tls_name TEXT NOT NULL DEFAULT '', tls_wildcard INTEGER NOT NULL DEFAULT 0, tls_ca TEXT NOT NULL DEFAULT '', forwarded_caller_id TEXT NOT NULL DEFAULT '') STRICT;

CREATE TABLE route (
    id TEXT NOT NULL PRIMARY KEY,
    carrier_id TEXT NOT NULL REFERENCES carrier (id),
    prefix TEXT NOT NULL,
    priority INTEGER NOT NULL,
    weight INTEGER NOT NULL CHECK (weight > 0),
    part TEXT NOT NULL,
    zone TEXT NOT NULL
, kind TEXT NOT NULL DEFAULT '', country TEXT NOT NULL DEFAULT '', pidf_lo INTEGER NOT NULL DEFAULT 0, location_ids INTEGER NOT NULL DEFAULT 0) STRICT;

CREATE INDEX route_carrier ON route (carrier_id);

CREATE TABLE call_spending (
    account_id TEXT NOT NULL REFERENCES account (id),
    day INTEGER NOT NULL,
    spent INTEGER NOT NULL,
    PRIMARY KEY (account_id, day)
) STRICT;

CREATE TABLE callback_phone (
    number TEXT NOT NULL PRIMARY KEY,
    customer_id TEXT NOT NULL REFERENCES customer (id),
    account_id TEXT NOT NULL REFERENCES account (id),
    leads_to TEXT NOT NULL,
    pin TEXT NOT NULL,
    created_at INTEGER NOT NULL
) STRICT;

CREATE INDEX callback_phone_customer ON callback_phone (customer_id, number);

CREATE TABLE person (
    id TEXT NOT NULL PRIMARY KEY,
    name TEXT NOT NULL,
    email TEXT NOT NULL UNIQUE,
    role TEXT NOT NULL CHECK (role IN ('operator', 'customer', 'readonly')),
    customer_id TEXT REFERENCES customer (id),
    password TEXT NOT NULL,
    created_at INTEGER NOT NULL, link TEXT NOT NULL DEFAULT '', link_ends INTEGER NOT NULL DEFAULT 0, authenticator TEXT NOT NULL DEFAULT '', last_code INTEGER NOT NULL DEFAULT 0, recovery_codes TEXT NOT NULL DEFAULT '', issuer TEXT NOT NULL DEFAULT '', subject TEXT NOT NULL DEFAULT '', shared_email TEXT NOT NULL DEFAULT '', employee_role TEXT NOT NULL DEFAULT '' CHECK (employee_role = '' OR name = ''), employee_name TEXT NOT NULL DEFAULT '', account_id TEXT NOT NULL DEFAULT '', user_key TEXT NOT NULL DEFAULT '',
    CHECK ((role = 'operator') = (customer_id IS NULL))
) STRICT;

CREATE INDEX person_customer ON person (customer_id, id);

CREATE INDEX api_token_person ON api_token (person_id, id);

CREATE INDEX call_from_end ON call (substr(from_user, length(from_user) - 6), started_at, id);

CREATE INDEX call_to_end ON call (substr(to_user, length(to_user) - 6), started_at, id);

CREATE INDEX call_cause ON call (cause, started_at, id);

CREATE INDEX customer_removed ON customer (removed_name) WHERE removed_at > 0;

CREATE INDEX account_removed ON account (removed_name) WHERE removed_at > 0;

CREATE INDEX tariff_removed ON tariff (removed_name) WHERE removed_at > 0;

CREATE INDEX account_tariff ON account (tariff_id);

CREATE INDEX account_product ON account (product_id);

CREATE INDEX sip_user_account ON sip_user (account_id);

CREATE INDEX access_number_account ON access_number (account_id);

CREATE INDEX callback_phone_account ON callback_phone (account_id);

CREATE INDEX api_token_customer ON api_token (customer_id);

CREATE INDEX person_link ON person (link);

CREATE TABLE customer_prompt (
    id          TEXT PRIMARY KEY,
    customer_id TEXT NOT NULL REFERENCES customer (id),
    room_id     TEXT REFERENCES room (id) ON DELETE CASCADE,
    name        TEXT NOT NULL,
    language    TEXT NOT NULL,
    file        TEXT NOT NULL,
    length      INTEGER NOT NULL,
    created_at  INTEGER NOT NULL
) STRICT;

CREATE INDEX customer_prompt_customer ON customer_prompt (customer_id, id);

CREATE INDEX customer_prompt_room ON customer_prompt (room_id);

CREATE TABLE prompt_sound (
    prompt_id TEXT NOT NULL REFERENCES customer_prompt (id) ON DELETE CASCADE,
    part      INTEGER NOT NULL,
    sound     TEXT NOT NULL,
    PRIMARY KEY (prompt_id, part)
) STRICT;

CREATE UNIQUE INDEX person_identity ON person (issuer, subject) WHERE subject <> '';

CREATE TABLE application (
    id TEXT NOT NULL PRIMARY KEY,
    customer_id TEXT NOT NULL REFERENCES customer (id),
    account_id TEXT NOT NULL REFERENCES account (id),
    name TEXT NOT NULL,
    url TEXT NOT NULL,
    fallback_url TEXT NOT NULL,
    script TEXT NOT NULL,
    status_url TEXT NOT NULL,
    variables TEXT NOT NULL,
    secret TEXT NOT NULL,
    phones INTEGER NOT NULL,
    trusted TEXT NOT NULL,
    home_site TEXT NOT NULL,
    created_at INTEGER NOT NULL
, refer_numbers INTEGER NOT NULL DEFAULT 0, dialect TEXT NOT NULL DEFAULT '', carriers TEXT NOT NULL DEFAULT '') STRICT;

CREATE INDEX application_customer ON application (customer_id, id);

CREATE INDEX application_account ON application (account_id);

CREATE UNIQUE INDEX application_name ON application (name, customer_id);

CREATE TABLE lease (
    account_id TEXT NOT NULL REFERENCES account (id),
    node TEXT NOT NULL,
    incarnation INTEGER NOT NULL,
    site TEXT NOT NULL,
    revision INTEGER NOT NULL,
    amount INTEGER NOT NULL CHECK (amount >= 0),
    seats INTEGER NOT NULL CHECK (seats >= 0),
    calls INTEGER NOT NULL CHECK (calls >= 0),
    spend INTEGER NOT NULL CHECK (spend >= 0),
    PRIMARY KEY (account_id, node, incarnation)
) STRICT;

CREATE INDEX lease_of_run ON lease (node, incarnation);

CREATE TABLE customer_callback_phone (
    number TEXT NOT NULL,
    customer_id TEXT NOT NULL REFERENCES customer (id),
    account_id TEXT NOT NULL REFERENCES account (id),
    leads_to TEXT NOT NULL,
    pin TEXT NOT NULL,
    created_at INTEGER NOT NULL,
    PRIMARY KEY (number, customer_id)
) STRICT;

CREATE INDEX customer_callback_phone_customer ON customer_callback_phone (customer_id, number);

CREATE INDEX person_shared_email ON person (shared_email);

CREATE TABLE node_address (
    cluster_name TEXT NOT NULL,
    site TEXT NOT NULL,
    node TEXT NOT NULL,
    address TEXT NOT NULL,
    seen_at INTEGER NOT NULL,
    PRIMARY KEY (cluster_name, site, node)
) STRICT;

CREATE TABLE recording_removal (
    id TEXT NOT NULL PRIMARY KEY,
    removed_at INTEGER NOT NULL,
    purged INTEGER NOT NULL DEFAULT 0 CHECK (purged IN (0, 1))
) STRICT;

CREATE INDEX recording_removal_time ON recording_removal (removed_at);

CREATE INDEX recording_removal_unpurged ON recording_removal (id) WHERE purged = 0;

CREATE TABLE database_identity (
    id INTEGER NOT NULL PRIMARY KEY CHECK (id = 1),
    origin TEXT NOT NULL,
    generation INTEGER NOT NULL,
    server TEXT NOT NULL
) STRICT;

CREATE TABLE journal_checkpoint (
    node TEXT NOT NULL,
    journal TEXT NOT NULL,
    reached INTEGER NOT NULL,
    at INTEGER NOT NULL,
    server_run TEXT NOT NULL, gap_until INTEGER NOT NULL DEFAULT 0,
    PRIMARY KEY (node, journal)
) STRICT;

CREATE TABLE database_rewind (
    node TEXT NOT NULL,
    journal TEXT NOT NULL,
    lost_from INTEGER NOT NULL,
    lost_to INTEGER NOT NULL,
    noticed_at INTEGER NOT NULL,
    incomplete INTEGER NOT NULL,
    acknowledged_at INTEGER NOT NULL,
    PRIMARY KEY (node, journal, lost_from)
) STRICT;

CREATE TABLE export_place (
    corrections INTEGER NOT NULL,
    id TEXT NOT NULL,
    batch INTEGER NOT NULL,
    at INTEGER NOT NULL,
    PRIMARY KEY (corrections, id)
) STRICT;

CREATE UNIQUE INDEX sip_user_extension ON sip_user (extension_owner, extension) WHERE extension <> '';

CREATE TABLE office (
    customer_id TEXT NOT NULL PRIMARY KEY REFERENCES customer (id),
    settings TEXT NOT NULL
) STRICT;

CREATE TABLE call_group (
    id TEXT NOT NULL PRIMARY KEY,
    customer_id TEXT NOT NULL REFERENCES customer (id),
    account_id TEXT NOT NULL REFERENCES account (id),
    name TEXT NOT NULL,
    folded_name TEXT NOT NULL,
    extension TEXT NOT NULL,
    settings TEXT NOT NULL,
    created_at INTEGER NOT NULL
) STRICT;

CREATE UNIQUE INDEX call_group_name ON call_group (customer_id, folded_name);

CREATE UNIQUE INDEX call_group_extension ON call_group (customer_id, extension) WHERE extension <> '';

CREATE INDEX call_group_account ON call_group (account_id);

CREATE TABLE office_record (
    kind TEXT NOT NULL,
    customer_id TEXT NOT NULL,
    owner TEXT NOT NULL,
    id TEXT NOT NULL,
    value TEXT NOT NULL,
    version INTEGER NOT NULL,
    expires_at INTEGER NOT NULL,
    PRIMARY KEY (kind, customer_id, owner, id)
) STRICT;

CREATE INDEX office_record_expiry ON office_record (expires_at) WHERE expires_at > 0;

CREATE INDEX ledger_entry_account_at ON ledger_entry (account_id, at, kind, amount);

CREATE TABLE brand (
    customer_id TEXT NOT NULL PRIMARY KEY,
    name TEXT NOT NULL,
    colour TEXT NOT NULL,
    logo_id TEXT NOT NULL
) STRICT;

CREATE TABLE brand_logo (
    customer_id TEXT NOT NULL PRIMARY KEY,
    id TEXT NOT NULL,
    image TEXT NOT NULL
) STRICT;

CREATE INDEX brand_logo_id ON brand_logo (id);

CREATE TABLE skipped_setup_step (
    step TEXT NOT NULL PRIMARY KEY
) STRICT;

CREATE TABLE transcript (
    id TEXT NOT NULL PRIMARY KEY,
    customer_id TEXT NOT NULL REFERENCES customer (id),
    account_id TEXT NOT NULL,
    room_id TEXT NOT NULL,
    conference_id TEXT NOT NULL,
    room_name TEXT NOT NULL,
    language TEXT NOT NULL,
    retention INTEGER NOT NULL CHECK (retention >= 0),
    started_at INTEGER NOT NULL,
    started_by TEXT NOT NULL,
    ended_at INTEGER NOT NULL,
    removed_at INTEGER NOT NULL DEFAULT 0
) STRICT;

CREATE INDEX transcript_customer ON transcript (customer_id, id);

CREATE INDEX transcript_room ON transcript (room_id, id);

CREATE INDEX transcript_kept ON transcript (ended_at) WHERE removed_at = 0;

CREATE TABLE transcript_line (
    transcript_id TEXT NOT NULL REFERENCES transcript (id),
    id TEXT NOT NULL,
    conference_id TEXT NOT NULL,
    participant_id TEXT NOT NULL,
    speaker TEXT NOT NULL,
    started_at INTEGER NOT NULL,
    ended_at INTEGER NOT NULL,
    said TEXT NOT NULL,
    PRIMARY KEY (transcript_id, id)
) STRICT;

CREATE INDEX transcript_line_conference ON transcript_line (conference_id);

CREATE INDEX account_ending_calls ON account (id) WHERE ends_calls = 1;

CREATE INDEX account_caller_id ON account (calls_from) WHERE calls_from <> '';

CREATE TABLE call_link (
    id TEXT NOT NULL PRIMARY KEY,
    customer_id TEXT NOT NULL REFERENCES customer (id),
    target TEXT NOT NULL,
    name TEXT NOT NULL,
    max_calls INTEGER NOT NULL,
    max_per_address INTEGER NOT NULL,
    created_at INTEGER NOT NULL,
    expires_at INTEGER NOT NULL
) STRICT;

CREATE INDEX call_link_customer ON call_link (customer_id, id);

CREATE INDEX call_link_expiry ON call_link (expires_at);

CREATE TABLE revision (
    id TEXT NOT NULL PRIMARY KEY,
    number INTEGER NOT NULL,
    at INTEGER NOT NULL,
    state TEXT NOT NULL,
    fields TEXT NOT NULL,
    node TEXT NOT NULL,
    reason TEXT NOT NULL
) STRICT;

CREATE INDEX revision_order ON revision (number);

CREATE INDEX revision_time ON revision (at);

CREATE TABLE journal_copy (
    node TEXT NOT NULL,
    holder TEXT NOT NULL,
    copied_from INTEGER NOT NULL,
    copied_until INTEGER NOT NULL,
    PRIMARY KEY (node, holder, copied_from)
) STRICT;

CREATE TABLE count_change (
    customer_id TEXT NOT NULL,
    at INTEGER NOT NULL,
    id TEXT NOT NULL,
    users INTEGER NOT NULL,
    numbers INTEGER NOT NULL,
    PRIMARY KEY (customer_id, at, id)
) STRICT;

CREATE TABLE retention (
    customer_id TEXT NOT NULL PRIMARY KEY,
    traces INTEGER NOT NULL,
    histories INTEGER NOT NULL,
    usage_records INTEGER NOT NULL,
    voice_mail INTEGER NOT NULL,
    unauthorized INTEGER NOT NULL,
    max_unauthorized INTEGER NOT NULL
, protection INTEGER NOT NULL DEFAULT 0) STRICT;

CREATE TABLE pruning (
    id INTEGER NOT NULL PRIMARY KEY CHECK (id = 1),
    holder TEXT NOT NULL,
    term INTEGER NOT NULL,
    since INTEGER NOT NULL,
    last_call TEXT NOT NULL,
    last_conference TEXT NOT NULL
) STRICT;

CREATE INDEX xdr_personal ON xdr (customer_id, recorded_at, id) WHERE anonymized = 0;

CREATE INDEX participant_personal ON participant (customer_id, left_at, id)
    WHERE left_at <> 0 AND COALESCE(conference_id, '') = '' AND caller || called || user_key || user_name <> '';

CREATE INDEX webhook_event_personal ON webhook_event (webhook_id, ended_at, id) WHERE ended_at <> 0 AND data <> '{}';

CREATE INDEX call_unauthorized ON call (direction, ended_at, id)
    WHERE ended_at <> 0 AND direction <> 'out' AND customer_id || user_key IN ('', '@');

CREATE TABLE erasure (
    id TEXT NOT NULL PRIMARY KEY,
    requester TEXT NOT NULL,
    dry_run INTEGER NOT NULL,
    until_at INTEGER NOT NULL,
    due_at INTEGER NOT NULL,
    node TEXT NOT NULL,
    version INTEGER NOT NULL,
    body TEXT NOT NULL
, deferred_under TEXT NOT NULL DEFAULT '', review_at INTEGER NOT NULL DEFAULT 0, complete_version INTEGER NOT NULL DEFAULT 0) STRICT;

CREATE INDEX erasure_requester ON erasure (requester, id);

CREATE INDEX erasure_until ON erasure (dry_run, until_at);

CREATE INDEX erasure_due ON erasure (due_at) WHERE due_at > 0;

CREATE TABLE late_delivery (
    id TEXT NOT NULL PRIMARY KEY,
    began_at INTEGER NOT NULL
) STRICT;

CREATE TABLE acme_item (
    name TEXT NOT NULL PRIMARY KEY,
    sealed TEXT NOT NULL
) STRICT;

CREATE TABLE acme_lease (
    name TEXT NOT NULL PRIMARY KEY,
    node TEXT NOT NULL,
    until_at INTEGER NOT NULL
) STRICT;

CREATE TABLE room_owner (
    room_id TEXT NOT NULL PRIMARY KEY,
    person_id TEXT NOT NULL
) STRICT;

CREATE INDEX room_owner_person ON room_owner (person_id, room_id);

CREATE TABLE recording_link (
    id TEXT NOT NULL PRIMARY KEY,
    customer_id TEXT NOT NULL,
    recording_id TEXT NOT NULL,
    hash TEXT NOT NULL,
    created_at INTEGER NOT NULL,
    expires_at INTEGER NOT NULL
) STRICT;

CREATE INDEX recording_link_hash ON recording_link (hash);

CREATE INDEX recording_link_recording ON recording_link (recording_id, id);

CREATE INDEX recording_link_expiry ON recording_link (expires_at);

CREATE TABLE push_gateway (
    id TEXT NOT NULL PRIMARY KEY,
    provider TEXT NOT NULL,
    app TEXT NOT NULL,
    url TEXT NOT NULL,
    secret TEXT NOT NULL
) STRICT;

CREATE TABLE legal_hold (
    id TEXT NOT NULL PRIMARY KEY,
    customer_id TEXT NOT NULL,
    notations TEXT NOT NULL,
    reason TEXT NOT NULL,
    created_at INTEGER NOT NULL
) STRICT;

CREATE INDEX erasure_deferred ON erasure (deferred_under, review_at) WHERE deferred_under <> '';

CREATE INDEX erasure_incomplete ON erasure (id) WHERE dry_run = 0 AND complete_version <> version;

CREATE INDEX call_root ON call (root_id) WHERE root_id <> '';

CREATE INDEX call_sip_id ON call (substr(sip_call_id, 1, 100));

CREATE INDEX call_step_key ON call_step (detail) WHERE step = 'search-key';

CREATE UNIQUE INDEX customer_sip_domain ON customer (sip_domain) WHERE sip_domain <> '';

CREATE INDEX sip_user_pbx_host ON sip_user (pbx_host) WHERE pbx_host <> '';

CREATE INDEX sip_user_pbx_second_host ON sip_user (pbx_second_host) WHERE pbx_second_host <> '';

CREATE INDEX conference_without_calls ON conference (customer_id, id) WHERE two_party = 0;

CREATE INDEX recording_root ON recording (root_id) WHERE root_id <> '';

CREATE TABLE contact (
    id TEXT NOT NULL PRIMARY KEY,
    customer_id TEXT NOT NULL REFERENCES customer (id),
    name TEXT NOT NULL,
    company TEXT NOT NULL,
    number TEXT NOT NULL,
    mobile TEXT NOT NULL,
    UNIQUE (customer_id, name, company)
) STRICT;

CREATE INDEX contact_number ON contact (customer_id, number);

CREATE INDEX contact_mobile ON contact (customer_id, mobile);

CREATE TABLE blocked_caller (
    id TEXT NOT NULL PRIMARY KEY,
    customer_id TEXT NOT NULL REFERENCES customer (id),
    number TEXT NOT NULL,
    note TEXT NOT NULL,
    UNIQUE (customer_id, number)
) STRICT;

INSERT INTO goose_db_version (version_id, is_applied) SELECT value, 1 FROM json_each(
'[0,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,17,18,19,20,21,22,23,24,25,26,27,28,29,30,31,32,33,34,35,36,37,38,39,40,41,42,43,44,45,46,47,48,49,50,51,52,53,54,55,56,57,58,59,60,61,62,63,64,65,66,67,68,69,70,71,72,73,74,75,76,77,78,79,80,81,82,83,84]');

INSERT INTO database_identity (id, origin, generation, server) SELECT 1, CAST(MIN(tstamp) AS TEXT), 0, '' FROM goose_db_version;

INSERT INTO pruning VALUES (1, '', 0, 0, '', '');
