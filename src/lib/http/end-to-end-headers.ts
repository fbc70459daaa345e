// What a proxy passes on of a message's headers.

/** As Node gives them: names in lower case. */
export type ReceivedHeaders = Readonly<Record<string, string | readonly string[] | undefined>>;

/**
 * These headers belong to one connection and are not forwarded, as those that `Connection` names (RFC 9110
 * §7.6.1).
 */
const OF_CONNECTION = new Set([
  ...["connection", "host", "content-length", "transfer-encoding", "keep-alive", "te", "trailer"],
  ...["upgrade", "expect", "proxy-connection", "proxy-authorization", "proxy-authenticate"],
]);

/**
 * @returns all headers except connection-specific ones. A name occurs several times if each value had a
 * header of its own
 */
export function endToEndHeaders(headers: ReceivedHeaders): [string, string][] {
  const named = String(headers.connection ?? "").toLowerCase();
  const ofThisConnection = new Set(named.split(",").map((name) => name.trim()));
  return Object.entries(headers).flatMap(([name, value]): [string, string][] => {
    if (value === undefined || OF_CONNECTION.has(name) || ofThisConnection.has(name)) return [];
    return [value].flat().map((one) => [name, one]);
  });
}
