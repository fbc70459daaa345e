// sys/config/auditing/request-headers: the request headers that audit entries include.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { requireEveryCase } from "../model/acl.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../model/system-path.ts";
import type { Transaction } from "../state/transaction.ts";
import { HEADERS_KEY, type HeaderRule, headersIn, headersRecord } from "./audited-headers.ts";

/** Limited, since each is looked up in every request. */
const MAX_HEADERS = 64;
const MAX_NAME_LENGTH = 128;
/** They contain tokens and credentials. Auditing one by mistake would log every token (CVE-2024-2877). */
const SECRET_HEADERS = /^(?:x-vault-token|authorization|proxy-authorization|cookie|x-vault-inline-auth-.*)$/;

const HEADER_FIELDS = {
  header: text("Name of the header."),
  hmac: boolean("Whether the header's value is hashed."),
};
type HeaderRead = SystemReadCall<typeof HEADER_FIELDS>;
type HeaderWrite = SystemWriteCall<typeof HEADER_FIELDS>;

export function headerPaths(): AnyPath<unknown>[] {
  return [
    systemPath({
      dataAtTop: true,
      pattern: "config/auditing/request-headers",
      summary: "List the request headers that are audited.",
      access: "sudo",
      operations: {
        read: systemReads(({ transaction }) => ({
          data: {
            headers: Object.fromEntries(
              [...rulesIn(transaction)].map(([name, { hmac }]) => [name, { hmac }]),
            ),
          },
        })),
      },
    }),
    systemPath(HEADER_FIELDS, {
      dataAtTop: true,
      pattern: "config/auditing/request-headers/:header",
      summary: "Configure whether a request header is audited.",
      access: "sudo",
      operations: {
        read: systemReads((call) => readHeader(inAnyCase(call))),
        update: systemWrites((call) => writeHeader(inAnyCase(call))),
        delete: systemWrites((call) => deleteHeader(inAnyCase(call))),
      },
    }),
  ];
}

/** Header names are case-insensitive, so another spelling must not bypass a rule. */
function inAnyCase<C extends HeaderRead>(call: C): C {
  requireEveryCase(call, HEADER_FIELDS);
  return call;
}

function rulesIn(transaction: Transaction): Map<string, HeaderRule> {
  return headersIn(transaction.read(headersRecord, HEADERS_KEY));
}

function readHeader({ fields, transaction }: HeaderRead): { data: Record<string, { hmac: boolean }> } {
  const { header = "" } = fields;
  const rule = rulesIn(transaction).get(header.toLowerCase());
  if (!rule) throwInvalid("Could not find header in config");
  return { data: { [header]: { hmac: rule.hmac } } };
}

function writeHeader({ fields, transaction }: HeaderWrite): undefined {
  const { header = "", hmac = false } = fields;
  const name = header.toLowerCase();
  if (name.length > MAX_NAME_LENGTH) {
    throwInvalid(`a header name can have at most ${MAX_NAME_LENGTH} characters`);
  }
  if (SECRET_HEADERS.test(name)) {
    throwInvalid("headers that contain tokens or credentials cannot be audited");
  }
  const rules = rulesIn(transaction).set(name, { hmac });
  if (rules.size > MAX_HEADERS) {
    throwInvalid(`at most ${MAX_HEADERS} headers can be audited`);
  }
  store(transaction, rules);
}

function deleteHeader({ fields, transaction }: HeaderWrite): undefined {
  const rules = rulesIn(transaction);
  if (rules.delete((fields.header ?? "").toLowerCase())) store(transaction, rules);
}

function store(transaction: Transaction, rules: ReadonlyMap<string, HeaderRule>): void {
  const headers = [...rules].sort(([a], [b]) => (a < b ? -1 : 1));
  transaction.write(headersRecord, HEADERS_KEY, { headers });
}
