-- The office phone system: extensions, the settings of each customer, ring groups and queues, and the state that phones change.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE sip_user ADD COLUMN IF NOT EXISTS id TEXT NOT NULL DEFAULT '';
ALTER TABLE sip_user ADD COLUMN IF NOT EXISTS extension TEXT NOT NULL DEFAULT '';
-- The customer of the user's account, if there is an extension.
ALTER TABLE sip_user ADD COLUMN IF NOT EXISTS extension_owner TEXT NOT NULL DEFAULT '';
ALTER TABLE sip_user ADD COLUMN IF NOT EXISTS pickup_group TEXT NOT NULL DEFAULT '';
ALTER TABLE sip_user ADD COLUMN IF NOT EXISTS voice_mail TEXT NOT NULL DEFAULT '';
ALTER TABLE sip_user ADD COLUMN IF NOT EXISTS email TEXT NOT NULL DEFAULT '';
CREATE UNIQUE INDEX IF NOT EXISTS sip_user_extension ON sip_user (extension_owner, extension) WHERE extension <> '';

-- settings is the JSON of store.Office.
CREATE TABLE IF NOT EXISTS office (
    customer_id TEXT NOT NULL PRIMARY KEY REFERENCES customer (id),
    settings TEXT NOT NULL
) /* STRICT */;

-- folded_name is the name in lower case; settings is the JSON of store.GroupSettings.
CREATE TABLE IF NOT EXISTS call_group (
    id TEXT NOT NULL PRIMARY KEY,
    customer_id TEXT NOT NULL REFERENCES customer (id),
    account_id TEXT NOT NULL REFERENCES account (id),
    name TEXT NOT NULL,
    folded_name TEXT NOT NULL,
    extension TEXT NOT NULL,
    settings TEXT NOT NULL,
    created_at BIGINT NOT NULL
) /* STRICT */;
CREATE UNIQUE INDEX IF NOT EXISTS call_group_name ON call_group (customer_id, folded_name);
CREATE UNIQUE INDEX IF NOT EXISTS call_group_extension ON call_group (customer_id, extension) WHERE extension <> '';
CREATE INDEX IF NOT EXISTS call_group_account ON call_group (account_id);

-- See store.OfficeRecord. Nodes write it in the background, so it refers to no other table.
CREATE TABLE IF NOT EXISTS office_record (
    kind TEXT NOT NULL,
    customer_id TEXT NOT NULL,
    owner TEXT NOT NULL,
    id TEXT NOT NULL,
    value TEXT NOT NULL,
    version BIGINT NOT NULL,
    expires_at BIGINT NOT NULL,
    PRIMARY KEY (kind, customer_id, owner, id)
) /* STRICT */;
CREATE INDEX IF NOT EXISTS office_record_expiry ON office_record (expires_at) WHERE expires_at > 0;
