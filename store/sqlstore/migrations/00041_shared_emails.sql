-- People of different customers may have the same e-mail address.

-- +goose NO TRANSACTION
-- +goose Up

-- email stays unique, because nodes of the previous release find people by it. A person whose address another row has
-- gets ID@shared.invalid there, and the address in shared_email. Otherwise shared_email means nothing.
ALTER TABLE person ADD COLUMN IF NOT EXISTS shared_email TEXT NOT NULL DEFAULT '';
CREATE INDEX IF NOT EXISTS person_shared_email ON person (shared_email);
