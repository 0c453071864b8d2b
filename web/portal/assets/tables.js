// The tables of the Go package api/fields. The node fills in the values when it serves this file (tables.go).

/**
 * @typedef {object} Input
 * @property {string} path its name in the API, such as recording.mode
 * @property {string} kind a fields.Kind
 * @property {string} section
 * @property {string} label
 * @property {string} [hint]
 * @property {boolean} [required]
 * @property {[string, string][]} [choices] value and label
 * @property {string} [source] the list that suggests names
 * @property {boolean} [zeroIsBlank]
 * @property {boolean} [operatorOnly]
 * @property {string} [min]
 * @property {string} [max]
 * @property {string} [maxLength]
 */

/** @type {Record<string, Input[]>} by resource, such as accounts */
export const tables = {/* tables */};

/** @type {Record<string, any>} a room with the default settings */
export const newRoom = {/* room */};

/** @type {{action: string, defaultKey: string, moderator: boolean, label: string}[]} the commands that callers give by DTMF */
export const keyActions = [/* keys */];
