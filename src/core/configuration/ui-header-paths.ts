// sys/config/ui/headers: additional HTTP headers for the web UI.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { wholeTexts } from "#sdk/logical/fields/collections.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { requireEveryCase } from "../model/acl.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../model/system-path.ts";
import type { Transaction } from "../state/transaction.ts";
import { UI_HEADERS_KEY, type UiHeaders, uiHeadersRecord } from "./ui-headers.ts";

/** Every response for the web UI contains all of them, and clients accept about 16 KiB of headers. */
const MAX_HEADERS = 50;
const MAX_TOTAL_LENGTH = 8192;
/** RFC 9110 §5.6.2 and §5.5. A line break in a value would start another header. */
const NAME = /^[\w!#$%&'*+.^`|~-]{1,128}$/;
const VALUE = /^[\t\x20-\x7e]+$/;

const CSP = "Content-Security-Policy";
/**
 * Headers that the web UI needs unchanged, to be delivered and to be safe from other sites. `X-Frame-Options`
 * may change, since the UI's own Content-Security-Policy forbids frames.
 */
const GUARDED =
  /^(access-control-.*|connection|content-(encoding|length|type)|cross-origin-.*|date|etag|keep-alive|location|set-cookie|te|trailer|transfer-encoding|upgrade|vary|x-content-type-options)$/i;

const FIELDS = {
  header: text("Name of the header."),
  values: wholeTexts("Values of the header. Each is sent as a separate header line."),
  multivalue: apiOnly(boolean("GET: return all values, not only the first.")),
};
type ReadCall = SystemReadCall<typeof FIELDS>;
type WriteCall = SystemWriteCall<typeof FIELDS>;

export function uiHeaderPaths(): AnyPath<unknown>[] {
  return [
    systemPath({
      pattern: "config/ui/headers",
      access: "sudo",
      summary: "List the additional HTTP headers of the web UI.",
      operations: { list: systemReads(({ transaction }) => list(transaction)) },
    }),
    systemPath(FIELDS, {
      pattern: "config/ui/headers/:header",
      access: "sudo",
      summary: "An additional HTTP header of the web UI.",
      description:
        "Applies immediately on all nodes. A Content-Security-Policy is sent in addition to the web " +
        "UI's own. Browsers apply both, so it can only add restrictions.",
      operations: {
        read: systemReads((call) => read(inAnyCase(call)), { summary: "Read a header." }),
        update: systemWrites((call) => update(inAnyCase(call)), { summary: "Set a header." }),
        delete: systemWrites((call) => remove(inAnyCase(call)), { summary: "Remove a header." }),
      },
    }),
  ];
}

/** Header names are case-insensitive, so another spelling must not bypass a rule. */
function inAnyCase<C extends ReadCall>(call: C): C {
  requireEveryCase(call, FIELDS);
  return call;
}

function stored(transaction: Pick<Transaction, "read">): UiHeaders {
  return transaction.read(uiHeadersRecord, UI_HEADERS_KEY) ?? {};
}

function list(transaction: Transaction): Response | undefined {
  const keys = Object.keys(stored(transaction)).sort();
  return keys.length === 0 ? undefined : { data: { keys } };
}

function read({ fields, transaction }: ReadCall): Response | undefined {
  const values = stored(transaction)[headerCase(fields.header)];
  if (!values) return undefined;
  return { data: fields.multivalue ? { values } : { value: values[0] ?? "" } };
}

function update({ fields, transaction, warn }: WriteCall): Response {
  const { header = "", values = [] } = fields;
  if (header === "" || values.length === 0) throwInvalid("header and values must be specified");
  const name = headerCase(header);
  if (name.startsWith("X-Vault-")) throwInvalid("X-Vault headers cannot be set");
  if (!NAME.test(name)) throwInvalid("header: invalid header name");
  if (GUARDED.test(name) && !isUnchanged(name, values))
    throwInvalid(`header: ${name} cannot be changed, since the web UI depends on it`);
  if (!values.every((value) => VALUE.test(value))) {
    throwInvalid("values: only printable ASCII characters are allowed, without line breaks");
  }
  const all = { ...stored(transaction), [name]: values };
  if (Object.keys(all).length > MAX_HEADERS)
    throwInvalid(`header: at most ${MAX_HEADERS} headers can be set`);
  if (JSON.stringify(all).length > MAX_TOTAL_LENGTH) {
    throwInvalid(`values: all headers together can have at most ${MAX_TOTAL_LENGTH} characters`);
  }
  transaction.write(uiHeadersRecord, UI_HEADERS_KEY, all);
  if (name === CSP)
    warn(
      "this Content-Security-Policy is sent in addition to the web UI's own: it can only add restrictions",
    );
  return {};
}

/** The web UI already sends this value, and company-wide configurations often set it too. */
function isUnchanged(name: string, values: readonly string[]): boolean {
  return name === "X-Content-Type-Options" && values.join() === "nosniff";
}

function remove({ fields, transaction }: WriteCall): undefined {
  const { [headerCase(fields.header)]: removed, ...others } = stored(transaction);
  if (!removed) return;
  if (Object.keys(others).length === 0) transaction.delete(UI_HEADERS_KEY);
  else transaction.write(uiHeadersRecord, UI_HEADERS_KEY, others);
}

/** `x-frame-options` → `X-Frame-Options`. */
function headerCase(name = ""): string {
  return name.toLowerCase().replace(/(^|-)[a-z]/g, (letters) => letters.toUpperCase());
}
