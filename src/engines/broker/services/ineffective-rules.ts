// Rejects the settings of a service that would restrict less than they say. Stored services keep them.
import { throwInvalid } from "#lib/base/vault-error.ts";

interface Rules {
  readonly place: string;
  readonly placeFormat: string;
  readonly approve: readonly string[];
}

/** The proxy's HTTP parser accepts no others. */
const METHODS: ReadonlySet<string> = new Set(
  `ACL BIND CHECKOUT CONNECT COPY DELETE GET HEAD LINK LOCK M-SEARCH MERGE MKACTIVITY MKCALENDAR MKCOL MOVE
  NOTIFY OPTIONS PATCH POST PROPFIND PROPPATCH PURGE PUT QUERY REBIND REPORT SEARCH SOURCE SUBSCRIBE TRACE
  UNBIND UNLINK UNLOCK UNSUBSCRIBE`.split(/\s+/),
);
const QUERY = /\?[\w.-]+=[\w.%&=-]*$/;
/** Of lists, regular expressions, policies and shells. OData's `/Orders(1)/$ref` is an ordinary path. */
const PATTERN_SYNTAX = /[|,;?+^]|\$[A-Z{(]/;

/** @throws VaultError invalid_request */
export function requireEffectiveRules(
  { place, placeFormat, approve }: Rules,
  before: Pick<Rules, "placeFormat">,
): void {
  if (place === "path" && !placeFormat.split(",").every((prefix) => prefix.trim().startsWith("/")))
    throwInvalid(
      "place_format: place=path requires path prefixes such as /hooks/{credential}/, or applications could put the credential where the API stores it",
    );
  if (place !== "header" && place !== "path" && ![before.placeFormat, ""].includes(placeFormat))
    throwInvalid(`place_format has no effect with place=${place}: remove it`);
  for (const rule of approve) {
    const [method = ""] = rule.split(" ", 1);
    if (!/^[/*]/.test(rule) && !METHODS.has(method.toUpperCase()))
      throwInvalid(`approve: ${method} is not an HTTP method, so the rule would never match`);
    if (PATTERN_SYNTAX.test(rule.replace(QUERY, "")))
      throwInvalid(
        `approve: only * is a wildcard in ${JSON.stringify(rule)}: write one rule for each path, and percent-encode a literal | , ; ? + ^ or $`,
      );
  }
}
