// Decides which objects of a volume come from one response. Vault's provider sends one request for each path
// and method, and ignores the arguments of later objects. Coffer sends another for different arguments.
import { isJsonObject } from "#lib/client/json-text.ts";
import type { SecretQuestion } from "#lib/client/secret-cache.ts";

interface Wanted {
  readonly question: SecretQuestion;
  readonly field: string;
}

/** Objects that share a response get the same `question` object. */
export function withSharedRequests<File extends Wanted>(files: readonly File[]): File[] {
  const byArguments = new Map<string, SecretQuestion>();
  const latest = new Map<string, SecretQuestion>();
  const shared = files.map((file) => {
    const { method, path, query, data } = file.question;
    const target = JSON.stringify([method, path, query]);
    const question =
      (data === undefined ? latest.get(target) : undefined) ??
      byArguments.getOrInsert(target + JSON.stringify(data, sortedMembers), file.question);
    latest.set(target, question);
    return { ...file, question };
  });
  const written = new Map(shared.map((file, at) => [file, files[at]?.question.data]));
  const writes = shared.filter(({ question }) => question.method !== "GET");
  for (const group of Map.groupBy(writes, ({ question }) =>
    JSON.stringify([question.path, question.query]),
  ).values())
    pairKeys(group, (file) => written.get(file) !== undefined);
  return shared;
}

function sortedMembers(_name: string, value: unknown): unknown {
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Of the PKI engine, of the SSH engine, and the whole response, which also has the key. */
const CERTIFICATE_FIELDS = ["certificate", "signed_key", ""];

/** A private key is useless without its certificate, so it joins a certificate of its path that has none. */
function pairKeys<File extends { question: SecretQuestion; readonly field: string }>(
  files: readonly File[],
  hasArguments: (file: File) => boolean,
): void {
  const certificates = files.filter(({ field }) => CERTIFICATE_FIELDS.includes(field));
  const certified = new Set(certificates.map(({ question }) => question));
  const keys = files.filter(({ field }) => field === "private_key");
  for (const key of keys.filter(({ question }) => !certified.has(question))) {
    const name = key.question.data?.common_name;
    const [named, another] = [...certified].filter(({ data }) => data?.common_name === name);
    if (name !== undefined && named && !another) key.question = named;
  }
  const loose = keys.filter((key) => !(hasArguments(key) && certified.has(key.question)));
  const paired = new Set(
    [...keys.filter((key) => !loose.includes(key)), ...files.filter(({ field }) => field === "")].map(
      ({ question }) => question,
    ),
  );
  const waiting = [...certified].filter((question) => !paired.has(question));
  // Unless each certificate has one key, the order is no guide, and a key stays with the one before it.
  const isOneEach = loose.length === waiting.length;
  for (const [at, key] of loose.entries()) {
    const kept = certified.has(key.question) ? key.question : undefined;
    const next = isOneEach || !kept ? waiting[at] : undefined;
    key.question = next ?? kept ?? certificates[0]?.question ?? key.question;
  }
}
