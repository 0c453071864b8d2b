-- A customer's own SIP domain: see draft_domains.go.

-- +goose NO TRANSACTION
-- +goose Up

ALTER TABLE customer ADD COLUMN IF NOT EXISTS sip_domain TEXT NOT NULL DEFAULT '';
CREATE UNIQUE INDEX IF NOT EXISTS customer_sip_domain ON customer (sip_domain) WHERE sip_domain <> '';
