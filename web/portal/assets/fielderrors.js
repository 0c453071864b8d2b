// Errors of forms, each shown beside its field.

/** FieldError is bad input that the page itself has found. */
export class FieldError extends Error {
  /**
   * @param {string} field the name of the input
   * @param {string} message
   */
  constructor(field, message) {
    super(message);
    this.field = field;
  }
}
