-- A SIP user may be the trunk of a PBX: see draft_pbx.go.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE sip_user ADD COLUMN IF NOT EXISTS pbx BIGINT NOT NULL DEFAULT 0;
ALTER TABLE sip_user ADD COLUMN IF NOT EXISTS pbx_host TEXT NOT NULL DEFAULT '';
ALTER TABLE sip_user ADD COLUMN IF NOT EXISTS pbx_port BIGINT NOT NULL DEFAULT 0;
ALTER TABLE sip_user ADD COLUMN IF NOT EXISTS pbx_transport TEXT NOT NULL DEFAULT '';
ALTER TABLE sip_user ADD COLUMN IF NOT EXISTS pbx_second_host TEXT NOT NULL DEFAULT '';
ALTER TABLE sip_user ADD COLUMN IF NOT EXISTS pbx_second_port BIGINT NOT NULL DEFAULT 0;
ALTER TABLE sip_user ADD COLUMN IF NOT EXISTS pbx_second_transport TEXT NOT NULL DEFAULT '';
ALTER TABLE sip_user ADD COLUMN IF NOT EXISTS pbx_trust_udp BIGINT NOT NULL DEFAULT 0;
ALTER TABLE sip_user ADD COLUMN IF NOT EXISTS pbx_channels BIGINT NOT NULL DEFAULT 0;
ALTER TABLE sip_user ADD COLUMN IF NOT EXISTS pbx_fallback TEXT NOT NULL DEFAULT '';

CREATE INDEX IF NOT EXISTS sip_user_pbx_host ON sip_user (pbx_host) WHERE pbx_host <> '';
CREATE INDEX IF NOT EXISTS sip_user_pbx_second_host ON sip_user (pbx_second_host) WHERE pbx_second_host <> '';
