import assert from "node:assert/strict";
import { test } from "node:test";
import type { Service } from "#apps/broker/cluster/broker-cluster.ts";
import { readService } from "#apps/broker/cluster/vault-cluster.ts";
import {
  holdsPlaceholder,
  placeOfOtherCredential,
  withCredential,
} from "#apps/broker/credentials/place-credential.ts";
import { aService, PLACEHOLDER as HELD, SECRET } from "#test/broker/fake-broker-cluster.ts";

const basic = (pair: string) => `Basic ${btoa(pair)}`;

interface Case {
  readonly what: string;
  readonly service?: Partial<Service>;
  /** With the placeholder. */
  readonly sent: { readonly target?: string; readonly [header: string]: string | undefined };
  readonly becomes: Case["sent"];
}

const cases: readonly Case[] = [
  {
    what: "an encoded Basic credential",
    service: { placeFormat: "Basic {credential}" },
    sent: { authorization: `Basic ${HELD}` },
    becomes: { authorization: `Basic ${SECRET}` },
  },
  {
    what: "a query parameter with an encoded name",
    service: { place: "query", placeName: "auth[token]" },
    sent: { target: `/?auth%5Btoken%5D=${HELD}` },
    becomes: { target: `/?auth%5Btoken%5D=${encodeURIComponent(SECRET).replaceAll("%3A", ":")}` },
  },
  {
    what: "only the cookie that the format names",
    service: { placeName: "Cookie", placeFormat: "session={credential}" },
    sent: { cookie: `lang=${HELD}; session=${HELD}` },
    becomes: { cookie: `lang=${HELD}; session=${SECRET}` },
  },
  {
    what: "any scheme",
    sent: { authorization: `token ${HELD}` },
    becomes: { authorization: `token ${SECRET}` },
  },
  {
    what: "the placeholder alone",
    sent: { authorization: HELD },
    becomes: { authorization: `Bearer ${SECRET}` },
  },
  {
    what: "a password inside Basic",
    sent: { authorization: basic(`git:${HELD}`) },
    becomes: { authorization: basic(`git:${SECRET}`) },
  },
  {
    what: "a user inside Basic, as Stripe has it",
    sent: { authorization: basic(`${HELD}:`) },
    becomes: { authorization: basic(`${SECRET}:`) },
  },
  {
    what: "the name that the service gives",
    service: { place: "basic", username: "__token__" },
    sent: { authorization: basic(`me:${HELD}`) },
    becomes: { authorization: basic(`__token__:${SECRET}`) },
  },
  {
    what: "two headers with the same key",
    service: { placeName: "apikey, Authorization", placeFormat: "{credential}" },
    sent: { apikey: HELD, authorization: `Bearer ${HELD}`, other: HELD },
    becomes: { apikey: SECRET, authorization: `Bearer ${SECRET}`, other: HELD },
  },
  {
    what: "a parameter, and no other",
    service: { place: "query", placeName: "key" },
    sent: { target: `/map?q=${HELD}&key=${HELD}` },
    becomes: { target: `/map?q=${HELD}&key=${encodeURIComponent(SECRET)}` },
  },
  {
    what: "a part of the path, and no parameter",
    service: { place: "path", placeFormat: "{credential}" },
    sent: { target: `/bot${HELD}/getMe?text=${HELD}` },
    becomes: { target: `/bot${encodeURIComponent(SECRET)}/getMe?text=${HELD}` },
  },
  {
    what: "a path prefix, and no later segment",
    service: { place: "path", placeFormat: "/a/{credential}/, /b/{credential}/" },
    sent: { target: `/b/${HELD}/a/${HELD}/` },
    becomes: { target: `/b/${encodeURIComponent(SECRET)}/a/${HELD}/` },
  },
  {
    what: "a file download of a stored telegram service",
    service: readService("telegram", { place: "path", place_format: "/bot{credential}/", placeholder: HELD }),
    sent: { target: `/file/bot${HELD}/a.jpg` },
    becomes: { target: `/file/bot${encodeURIComponent(SECRET)}/a.jpg` },
  },
];

for (const { what, service, sent, becomes } of cases) {
  test(`the credential takes the place of the placeholder: ${what}`, () => {
    const { target = "/", ...headers } = sent;
    const head = { method: "GET", target, headers: headers as Record<string, string> };
    const described = aService(service);
    assert.ok(holdsPlaceholder(head, described));
    assert.equal(placeOfOtherCredential(head, [described]), undefined);
    const { target: expected = "/", ...others } = becomes;
    assert.deepEqual(withCredential(head, described, SECRET), { target: expected, headers: others });
  });
}

test("a request without the placeholder in its place does not hold it", () => {
  const head = {
    method: "GET",
    target: `/?key=${HELD}`,
    headers: { "x-note": HELD, authorization: "Bearer other" },
  };
  for (const place of ["header", "basic", "path", "aws"] as const)
    assert.ok(!holdsPlaceholder(head, aService({ place })), place);
});

const OTHER = "key-of-another-account";
const OWN_HEADER: Partial<Service> = { placeName: "x-api-key", placeFormat: "{credential}" };
const IN_QUERY: Partial<Service> = { place: "query", placeName: "key" };

const besidePlaceholder: readonly (readonly [Case["sent"], Partial<Service>, string | undefined])[] = [
  [{ "x-api-key": `${OTHER}, ${HELD}` }, OWN_HEADER, "the header x-api-key"],
  [{ "x-api-key": `${OTHER}  , ${HELD}` }, OWN_HEADER, "the header x-api-key"],
  [{ "x-api-key": HELD, x_api_key: OTHER }, OWN_HEADER, "the header x_api_key"],
  [{ authorization: `Bearer ${OTHER} ${HELD}` }, {}, "the header authorization"],
  [{ authorization: `Bearer ${HELD}, Bearer ${OTHER}==` }, {}, "the header authorization"],
  [{ target: `/?key=${OTHER}&key=${HELD}` }, IN_QUERY, "the query parameter key"],
  [{ target: `/?key=${HELD}&a=1;K%65y=${OTHER}` }, IN_QUERY, "the query parameter key"],
  [{ target: `/?key=${HELD}&key=${HELD}&monkey=${OTHER}` }, IN_QUERY, undefined],
  [{ "x-api-key": `sk-0f3a9c1b7e5d2468a ${HELD}` }, OWN_HEADER, "the header x-api-key"],
  [{ cookie: `session=${HELD}; a_long_empty_cookie=` }, { placeName: "Cookie" }, undefined],
  [{ authorization: `AWS4-ECDSA-P256-SHA256 Credential=${HELD}/a` }, {}, undefined],
  [{ authorization: `SharedAccessSignature ${HELD}` }, {}, undefined],
  [{ authorization: `OAuth oauth_nonce="0123456789abcdef", oauth_token="${HELD}"` }, {}, undefined],
  [{ authorization: `Key ${OTHER} ${HELD}` }, { placeFormat: `Key ${OTHER} {credential}` }, undefined],
];

for (const [sent, service, expected] of besidePlaceholder) {
  test(`${expected ?? "no place"} has another credential in ${JSON.stringify(sent)}`, () => {
    const { target = "/", ...headers } = sent;
    const head = { method: "GET", target, headers: headers as Record<string, string> };
    assert.equal(placeOfOtherCredential(head, [aService(service)]), expected);
  });
}
