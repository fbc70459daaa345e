// sys/config/cors: the origins whose web pages may call the API.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { boolean } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { type SystemWriteCall, systemPath, systemReads, systemWrites } from "../model/system-path.ts";
import type { Transaction } from "../state/transaction.ts";
import { allowedHeaders, CORS_KEY, corsRecord } from "./cors.ts";

/** Every preflight response lists all headers, and every browser request is compared with all origins. */
const MAX_ENTRIES = 100;
const MAX_ORIGIN_LENGTH = 300;
const MAX_HEADER_LENGTH = 128;
/** The form in which browsers send `Origin` (RFC 6454 §6.2). Anything else would never match. */
const ORIGIN = /^[a-z][a-z\d+.-]*:\/\/[\w.~:[\]-]+$/i;
/** A header name (RFC 9110 §5.6.2). */
const HEADER_NAME = /^[\w!#$%&'*+.^`|~-]+$/;

const CORS = {
  enable: boolean("false disables CORS."),
  // Reads return this name, so forms need it.
  enabled: {
    ...boolean("Alias of enable, as named in responses."),
    currentName: "enable",
    form: { hidden: false },
  },
  allowed_origins: textList(
    'Allowed origins, such as "https://ui.example.com:8443". A single "*" allows all.',
  ),
  allowed_headers: textList("Request headers to allow in addition to the defaults."),
};
type Call = SystemWriteCall<typeof CORS>;

export function corsPaths(): AnyPath<unknown>[] {
  return [
    systemPath(CORS, {
      dataAtTop: true,
      pattern: "config/cors",
      takesBounds: true,
      access: "sudo",
      summary: "Cross-origin resource sharing (CORS) settings.",
      description:
        "While CORS is enabled, requests from origins that are not allowed are rejected. Changes apply " +
        "immediately on all nodes.",
      operations: {
        read: systemReads(({ transaction }) => read(transaction), { summary: "Read the CORS settings." }),
        update: systemWrites((call) => update(call), { summary: "Enable or change CORS." }),
        delete: systemWrites(({ transaction }) => disable(transaction), { summary: "Disable CORS." }),
      },
    }),
  ];
}

function read(transaction: Transaction): Response {
  const cors = transaction.read(corsRecord, CORS_KEY);
  if (!cors) return { data: { enabled: false } };
  return {
    data: { enabled: true, allowed_origins: cors.origins, allowed_headers: allowedHeaders(cors) },
  };
}

function update({ fields, transaction }: Call): undefined {
  if ((fields.enable ?? fields.enabled) === false) return disable(transaction);
  const { allowed_origins: origins = [], allowed_headers: headers = [] } = fields;
  checkOrigins(origins);
  checkHeaders(headers);
  transaction.write(corsRecord, CORS_KEY, { origins, headers });
}

function disable(transaction: Transaction): undefined {
  if (transaction.has(CORS_KEY)) transaction.delete(CORS_KEY);
}

function checkOrigins(origins: readonly string[]): void {
  if (origins.length === 0) {
    throwInvalid("allowed_origins: at least one origin must be provided");
  }
  // "*" is safe: browsers do not send tokens automatically, and pages cannot read those of another origin.
  if (origins.length === 1 && origins[0] === "*") return;
  if (origins.includes("*"))
    throwInvalid("allowed_origins: to allow all origins the '*' must be the only value");
  checkEntries("allowed_origins", origins, MAX_ORIGIN_LENGTH);
  if (origins.every(isOrigin)) return;
  throwInvalid(
    "allowed_origins: expected origins as browsers send them: scheme, host in lowercase, and port unless it is the default",
  );
}

/** For http and https, browsers send the host in lower case and omit the default port. */
function isOrigin(text: string): boolean {
  return ORIGIN.test(text) && (!/^https?:/i.test(text) || URL.parse(text)?.origin === text);
}

function checkHeaders(headers: readonly string[]): void {
  checkEntries("allowed_headers", headers, MAX_HEADER_LENGTH);
  if (headers.every((name) => HEADER_NAME.test(name))) return;
  throwInvalid("allowed_headers: contains an invalid header name");
}

function checkEntries(field: string, entries: readonly string[], maxLength: number): void {
  if (entries.length > MAX_ENTRIES) throwInvalid(`${field}: at most ${MAX_ENTRIES} entries are allowed`);
  if (entries.every(({ length }) => length <= maxLength)) return;
  throwInvalid(`${field}: an entry can have at most ${maxLength} characters`);
}
