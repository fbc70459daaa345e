// Finds everything in the directory of `policy test` that could be a policy or a test.
import { createReadStream } from "node:fs";
import { readdir, realpath, stat } from "node:fs/promises";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import type { PolicyDirectory } from "#apps/policy-test/policy-files.ts";
import { encodingOf, withLineFeeds } from "#lib/base/text-file.ts";
import { CliError } from "../../cli-error.ts";
import { readTextFile } from "../../input/text.ts";
import type { Terminal } from "../../terminal.ts";
import { failToRead } from "./test-input.ts";

const HEAD_BYTES = 64 * 1024;
const COMMENTS = /^[ \t]*(?:(?:#|\/\/).*|\/\*[\s\S]*?(?:\*\/|(?![\s\S])))/gm;
const HCL_START = /^(?:name\s*=.*\s+)?(?:path|test|mount)\s+".*"\s*\{/;
const JSON_START = /^\{\s*(?:"name"\s*:\s*"[^"]*"\s*,\s*)?"path"\s*:\s*(?:\{|\[(?!\s*"))/;
const JSON_RULE = /"\s*:[\s[]*\{[\s]*"[^"]*[/*][^"]*"\s*:[\s[]*\{\s*"capabilities"/;
const API_BODY = /^\{\s*"(?:policy|rules)"\s*:\s*".*path\s*\\"/;
/** Recognizes a rule despite syntax errors or template directives around it. */
const CAPABILITIES = /\bcapabilities\W+(?:create|read|update|patch|delete|list|scan|sudo|deny)\b/;
const DISABLED =
  /(?:~|[._-](?:disabled?|off|skip|old|orig|bak|backup|save|unused|deprecated|dist|example|sample)[\d._-]*|\.(?:hcl|json)[\d._-]+)$/i;
const TEMPLATE = /\.(?:(?:tf|go|c)?tm?pl|template|j2|jinja2?|erb|epp|ejs|hbs|mustache|envsubst|in)$/i;

/** @param isFlat subdirectories only organize files, and are not namespaces @throws CliError */
export async function readPolicyDirectory(
  terminal: Terminal,
  directory: string,
  isFlat: boolean,
): Promise<PolicyDirectory> {
  const found: PolicyDirectory = { files: [], omissions: [], inactive: [] };
  const paths = new Set(await Array.fromAsync(filesIn(directory, "", [])));
  for (const path of paths) {
    const file = join(directory, path);
    const kind = await kindOf(file, path);
    if (kind === "source") {
      const text = withLineFeeds(await readTextFile(terminal, file, "policy file"));
      const name = path.slice(isFlat ? path.lastIndexOf("/") + 1 : 0, path.lastIndexOf("."));
      found.files.push({ file, name, text });
    } else if (kind === "misnamed" && !isCopy(path, paths)) {
      const message = "looks like a policy or test: save its text as NAME.hcl or NAME.test.hcl";
      const reason = whyInactive(path);
      if (reason === undefined) found.omissions.push({ file, line: 0, message });
      else found.inactive.push({ file, line: 0, message: `ignored, because ${reason}` });
    }
  }
  if (found.files.length === 0)
    throw new CliError(`${directory} contains no policy files (NAME.hcl or NAME.json)`);
  return found;
}

function whyInactive(path: string): string | undefined {
  if (DISABLED.test(path)) return "it is disabled";
  // A test of any other missing policy fails, but the built-in `default` would stand in for this one.
  const isDefault = /(^|\/)default\.[^/]*$/i.test(path);
  return TEMPLATE.test(path) && !isDefault ? "it is a template" : undefined;
}

/** Follows links, and skips hidden files such as `.terraform.lock.hcl`. */
async function* filesIn(root: string, prefix: string, ancestors: readonly string[]): AsyncGenerator<string> {
  const path = join(root, prefix);
  const real = await realpath(path).catch(failToRead(path));
  if (ancestors.some((one) => `${one}/`.startsWith(join(real, "/")))) return;
  for (const name of (await readdir(path).catch(failToRead(path))).sort()) {
    if (name.startsWith(".") || name === "node_modules") continue;
    const target = await stat(join(path, name)).catch(() => undefined);
    if (target?.isDirectory()) yield* filesIn(root, `${prefix}${name}/`, [...ancestors, real]);
    else if (target?.isFile() || /\.(hcl|json)$/i.test(name)) yield prefix + name;
  }
}

/** Scripts, documents, logs and the JSON files of other tools are "unrelated". */
async function kindOf(file: string, path: string): Promise<"source" | "misnamed" | "unrelated"> {
  if (/\.hcl$/i.test(path)) return "source";
  const isJson = /\.json$/i.test(path);
  // A private key beside the policies may be unreadable.
  const bytes = await buffer(createReadStream(file, { end: HEAD_BYTES - 1 })).catch(
    isJson ? failToRead(file) : () => Buffer.alloc(0),
  );
  const head = new TextDecoder(encodingOf(bytes)).decode(bytes).replaceAll(COMMENTS, "").trim();
  if (API_BODY.test(head)) return "misnamed";
  if (HCL_START.test(head) || JSON_START.test(head)) return isJson ? "source" : "misnamed";
  if ((DISABLED.test(path) || TEMPLATE.test(path)) && CAPABILITIES.test(head)) return "misnamed";
  if (!isJson || /"request\\?"\s*:/.test(head)) return "unrelated";
  const isTest = /\.test\.json$/i.test(path) && /^$|"(test|mount|policy|accept)"\s*:\s*[[{]/.test(head);
  const isEmptyDefault = /(^|\/)default\.json$/i.test(path) && /^[{}\s]*$/.test(head);
  const isBroken = bytes.length < HEAD_BYTES && isBrokenSource(head, path);
  return isTest || isEmptyDefault || isBroken || JSON_RULE.test(head) ? "source" : "unrelated";
}

/** Invalid JSON alone proves nothing, because other tools allow comments and placeholders. */
function isBrokenSource(text: string, path: string): boolean {
  if (!text.startsWith("{") || isValidJson(text)) return false;
  const isTruncated = '{"path":'.startsWith(text.replaceAll(/\s/g, ""));
  const hasBlock = /\bpath['"]?[\s:=[]*\{\s*['"]|\bexpect\W+(?:allow|deny)\b/.test(text);
  return isTruncated || hasBlock || CAPABILITIES.test(text) || /\.test\.json$/i.test(path);
}

/** Allows trailing commas, as the configuration files of many tools do. */
function isValidJson(text: string): boolean {
  try {
    JSON.parse(text.replaceAll(/,(?=\s*[}\]])/g, ""));
    return true;
  } catch {
    return false;
  }
}

/** A backup, template or request body of a file that is read, such as `app.hcl.bak` or `app.tpl`. */
function isCopy(path: string, paths: ReadonlySet<string>): boolean {
  const stem = path.replace(/~$|\.\w+$/, "");
  return paths.has(`${stem}.hcl`) || (stem !== path && paths.has(stem));
}
