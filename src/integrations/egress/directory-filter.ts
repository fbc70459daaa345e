// Parses LDAP filters (RFC 4515).

import { type Filter, FilterParser } from "ldapts";
import { withClosedGroups } from "#migrations/records/ldap-filter.ts";

export function parseFilter(text: string): Filter {
  const isWrapped = text === "" || text.startsWith("(");
  return FilterParser.parseString(withClosedGroups(isWrapped ? text : `(${text})`));
}
