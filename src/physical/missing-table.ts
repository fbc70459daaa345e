/** The table does not exist, and the store was opened for reading only. */
export class MissingTableError extends Error {
  constructor(table: string) {
    super(`table ${table} does not exist yet: the server creates it when it starts`);
  }
}
