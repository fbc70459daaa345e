// Parses LDAP filters (RFC 4515).
import { type Filter, FilterParser } from "ldapts";

/** Stored filters may lack their last closing parentheses, which the library requires. */
export function parseFilter(text: string): Filter {
  // A value contains parentheses only as escapes.
  const unclosed = text.split("(").length - text.split(")").length;
  return FilterParser.parseString(unclosed > 0 && text.endsWith(")") ? text + ")".repeat(unclosed) : text);
}
