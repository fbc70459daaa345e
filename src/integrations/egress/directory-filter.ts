// Parses LDAP filters. Escapes stand for bytes (RFC 4515 §3), but ldapts reads each one as a character.
import {
  AndFilter,
  EqualityFilter,
  type Filter,
  FilterParser,
  NotFilter,
  OrFilter,
  SubstringFilter,
} from "ldapts";

export function parseFilter(text: string): Filter {
  // One character per byte, so that escaped and literal text are decoded alike.
  const filter = FilterParser.parseString(Buffer.from(text).toString("latin1"));
  decodeValues(filter);
  return filter;
}

function decodeValues(filter: Filter): void {
  if (filter instanceof AndFilter || filter instanceof OrFilter) filter.filters.forEach(decodeValues);
  else if (filter instanceof NotFilter) decodeValues(filter.filter);
  // May be binary, such as an objectSid.
  else if (filter instanceof EqualityFilter) filter.value = Buffer.from(String(filter.value), "latin1");
  else if (filter instanceof SubstringFilter) {
    filter.initial = decoded(filter.initial);
    filter.any = filter.any.map(decoded);
    filter.final = decoded(filter.final);
  } else if ("value" in filter) filter.value = decoded(String(filter.value));
}

function decoded(bytes: string): string {
  return Buffer.from(bytes, "latin1").toString();
}
