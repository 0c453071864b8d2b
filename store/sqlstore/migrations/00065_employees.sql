-- Members and receptionists, and the rooms that they own.

-- +goose NO TRANSACTION
-- +goose Up

-- An employee's row has the role readonly, which satisfies the table's checks, and its name in employee_name. A node of the previous
-- release begins no session for a person without a name, and the check keeps it from giving one.
ALTER TABLE person ADD COLUMN IF NOT EXISTS employee_role TEXT NOT NULL DEFAULT '' CHECK (employee_role = '' OR name = '');
ALTER TABLE person ADD COLUMN IF NOT EXISTS employee_name TEXT NOT NULL DEFAULT '';
ALTER TABLE person ADD COLUMN IF NOT EXISTS account_id TEXT NOT NULL DEFAULT '';
-- As in the table call.
ALTER TABLE person ADD COLUMN IF NOT EXISTS user_key TEXT NOT NULL DEFAULT '';

-- That release rejects the secrets of these sessions: see auth.NewTokenSecret.
ALTER TABLE api_token ADD COLUMN IF NOT EXISTS employee_role TEXT NOT NULL DEFAULT '';
ALTER TABLE api_token ADD COLUMN IF NOT EXISTS user_key TEXT NOT NULL DEFAULT '';

-- A row outlasts its room if that has left conferences or recordings.
CREATE TABLE IF NOT EXISTS room_owner (
    room_id TEXT NOT NULL PRIMARY KEY,
    person_id TEXT NOT NULL
) /* STRICT */;
CREATE INDEX IF NOT EXISTS room_owner_person ON room_owner (person_id, room_id);
