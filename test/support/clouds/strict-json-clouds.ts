// Adds throttling and pagination to the models of Azure and Google Cloud. A Counterpart adds eventual
// consistency, delays and lost responses.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { EgressExchangeResponse } from "#sdk/logical/egress.ts";
import { ACCOUNTS_ROWS, type AccountsRow } from "#test/accounts/counterparts-of-engines.ts";

const THROTTLES_EVERY = 3;

/** https://learn.microsoft.com/graph/throttling and https://cloud.google.com/apis/design/errors */
const THROTTLED: Readonly<Record<string, { headers: Record<string, string>; error: object }>> = {
  azure: { headers: { "retry-after": "1" }, error: { code: "TooManyRequests", message: "Retry later." } },
  gcp: { headers: {}, error: { code: 429, status: "RESOURCE_EXHAUSTED", message: "Quota exceeded." } },
};

export const STRICT_JSON_ROWS: readonly AccountsRow[] = ACCOUNTS_ROWS.flatMap((row) => {
  const throttled = THROTTLED[row.engine.type];
  if (!throttled) return [];
  const { headers, error } = throttled;
  const egress: AccountsRow["egress"] = (server) => {
    const model = row.egress(server);
    let calls = 0;
    return {
      ...model,
      async exchange(request) {
        if (++calls % THROTTLES_EVERY === 0)
          return { status: 429, headers, bytes: utf8(JSON.stringify({ error })) };
        return pageOf(new URL(request.url), await model.exchange(request));
      },
    };
  };
  return [{ ...row, egress }];
});

/** Microsoft Graph may return an empty page before others (https://learn.microsoft.com/graph/paging). */
function pageOf(url: URL, response: EgressExchangeResponse): EgressExchangeResponse {
  if (url.host !== "graph.microsoft.com" || response.status !== 200) return response;
  const { value } = JSON.parse(utf8Text(response.bytes));
  if (!Array.isArray(value)) return response;
  const page = Number(url.searchParams.get("$skiptoken"));
  url.searchParams.set("$skiptoken", String(page + 1));
  const content = {
    value: page === 0 ? [] : value.slice(page - 1, page),
    ...(page < value.length && { "@odata.nextLink": url.href }),
  };
  return { ...response, bytes: utf8(JSON.stringify(content)) };
}
