// A template that is rendered again when one of its secrets has changed.

import { existsSync, readFileSync } from "node:fs";
import { decodeText } from "#lib/base/text-file.ts";
import { LocalFiles } from "#lib/templates/local-files.ts";
import type { TemplatePorts } from "#lib/templates/ports.ts";
import { Template } from "#lib/templates/template.ts";
import type { Value } from "#lib/templates/values/value.ts";
import { nameOfDependency, type VaultDependency } from "#lib/templates/vault/dependency.ts";
import type { OutputOrigin } from "../files/format-check.ts";
import { Backoff } from "../process/backoff.ts";
import { FileWatcher } from "../process/file-watcher.ts";
import type { HeapLimiter } from "../process/heap-limiter.ts";
import type { TemplateText, WaitSettings } from "../settings/template-blocks.ts";
import {
  type CertificateCalls,
  type CertificateUse,
  rekeyedCalls,
  reusableCertificate,
} from "./certificate-reuse.ts";
import type { VaultResponses } from "./vault-responses.ts";

export type OnRendered = (
  output: Uint8Array,
  dependencies: ReadonlySet<string>,
  origin: OutputOrigin,
) => Promise<void>;

export interface LiveTemplateOptions {
  readonly text: TemplateText;
  /** Used in messages. */
  readonly name: string;
  readonly wait?: WaitSettings | undefined;
  /** The output file: certificates in it are used until they must be replaced. */
  readonly destination?: string;
  readonly responses: VaultResponses;
  /** For variables that the agent's environment lacks. */
  readonly variables?: NodeJS.ProcessEnv;
  /** All templates that share the responses. Default: only this one. */
  readonly templates?: () => readonly LiveTemplate[];
  /** Whether the agent has yet to write this file. A template that reads it waits for `fileWritten`. */
  readonly isPendingFile?: (path: string) => boolean;
  /** Called for complete output only, and for one rendering at a time. */
  readonly onRendered: OnRendered;
  readonly onFailed: (error: Error, name: string) => void;
  readonly onRecovered?: (name: string) => void;
  readonly heap: HeapLimiter;
}

interface Evaluation {
  readonly output: Uint8Array | Error;
  readonly dependencies: Set<string>;
  readonly origin: OutputOrigin;
  readonly missing: readonly VaultDependency[];
  readonly certificateCalls: CertificateCalls;
  /** Without the template's own output, which must not trigger another rendering. */
  readonly inputFiles: readonly string[];
  readonly awaitsFile: boolean;
}

/** Found in the source, since rendering reaches `writeToFile` only once it has a certificate. */
const WRITTEN_FILE = /\bwriteToFile\s+["`]([^"`\n]+)["`]/g;
/** Collects responses while some are missing, so that a template is not rendered once per secret. */
const INCOMPLETE_WAIT = { minMs: 250, maxMs: 250 };
const NO_WAIT = { minMs: 0, maxMs: 0 };
const FIRST_RETRY_MS = 1000;
const MAX_RETRY_MS = 300_000;

export class LiveTemplate implements Disposable {
  readonly #options: LiveTemplateOptions;
  readonly #template: Template;
  readonly #usesCertificates: boolean;
  readonly #usesIssuers: boolean;
  readonly #otherOutputs: readonly string[];
  readonly #literalCalls: readonly string[];
  readonly #files: LocalFiles;
  readonly #readFiles = new FileWatcher(() => this.#schedule());
  readonly #backoff = new Backoff(FIRST_RETRY_MS, MAX_RETRY_MS);
  #dependencies: ReadonlySet<string> = new Set();
  /** The dependencies of the last complete rendering, which may still wait to be written. */
  #completeDependencies: ReadonlySet<string> = new Set();
  #completeCalls: CertificateCalls = new Map();
  /** Undefined before the first rendering, and while another is due. */
  #reached: Pick<CertificateUse, "calls" | "laterCalls"> | undefined;
  #missing = new Set<string>();
  #timer: NodeJS.Timeout | undefined;
  #latestMs = 0;
  #last: Promise<void> = Promise.resolve();
  /** Counts the complete renderings. */
  #renderings = 0;
  #awaitsFile = false;
  #isFailing = false;
  #isClosed = false;

  /** @throws Error when the source cannot be read, TemplateError with the line */
  constructor(options: LiveTemplateOptions) {
    const { text, name } = options;
    this.#options = options;
    const contents = text.contents ?? readSource(text.source ?? "", text.leftDelimiter);
    this.#usesCertificates = contents.includes("pkiCert");
    this.#usesIssuers = contents.includes(".CA");
    this.#otherOutputs = [...contents.toString().matchAll(WRITTEN_FILE)].map(([, path = ""]) => path);
    this.#template = new Template(contents, {
      name,
      ...(text.leftDelimiter !== undefined && { leftDelimiter: text.leftDelimiter }),
      ...(text.rightDelimiter !== undefined && { rightDelimiter: text.rightDelimiter }),
      errorOnMissingKey: text.errorOnMissingKey,
      deniedFunctions: text.deniedFunctions,
    });
    this.#literalCalls = this.#usesCertificates ? this.#template.literalCertificates() : [];
    this.#files = new LocalFiles(process.cwd(), text.sandboxPath);
  }

  /** Names of the dependencies, including those of an output that is about to be written. */
  get dependencies(): ReadonlySet<string> {
    return unionOf(this.#dependencies, this.#completeDependencies);
  }

  /** Whether the next rendering will still read a dependency. `wait` may delay that rendering. */
  needs(name: string): boolean {
    return this.#dependencies.has(name) && this.#evaluate({ isDryRun: true }).dependencies.has(name);
  }

  /** Called when a dependency has a new value. */
  responded(name: string): void {
    if (!this.#dependencies.has(name)) return;
    // Even if others are missing: the new value may make them unnecessary.
    this.#schedule({ wasMissing: this.#missing.delete(name) });
  }

  /** Called when a pending file has been written. */
  fileWritten(): void {
    if (this.#awaitsFile) this.render();
  }

  render(): void {
    if (this.#isClosed) return;
    const { responses, heap } = this.#options;
    let evaluation = this.#renderOnce();
    // A kept certificate can lead to a nested call. The limit is for a CSR that changes with each rendering.
    for (let left = this.#completeCalls.size; left > 0 && this.#carryOver(evaluation); left--)
      evaluation = this.#renderOnce();
    const { output, missing } = evaluation;
    this.#adopt(missing);
    this.#missing = new Set(missing.map(nameOfDependency));
    responses.want(missing);
    if (missing.length === 0 && !this.#awaitsFile) {
      if (output instanceof Error) this.#fail(output);
      else this.#complete(output, evaluation);
    }
    heap.collectIfGrown();
  }

  #complete(output: Uint8Array, { certificateCalls, origin }: Evaluation): void {
    this.#completeCalls = certificateCalls;
    this.#completeDependencies = this.#dependencies;
    const turn = ++this.#renderings;
    // Skips outdated output, or a slow command would make the file fall further and further behind.
    this.#last = this.#last.then(() => (turn === this.#renderings ? this.#use(output, origin) : undefined));
  }

  #renderOnce(): Evaluation {
    const evaluation = this.#evaluate({ isDryRun: false });
    this.#dependencies = evaluation.dependencies;
    this.#reached = this.#callsOf(evaluation);
    this.#awaitsFile = evaluation.awaitsFile;
    this.#readFiles.watch(evaluation.inputFiles);
    return evaluation;
  }

  /** An error may be caused by a missing dependency, and fixed by a change of any secret or file. */
  #evaluate({ isDryRun }: { readonly isDryRun: boolean }): Evaluation {
    const { responses, destination, isPendingFile } = this.#options;
    const variables = new Map(Object.entries(this.#options.variables ?? {}));
    const dependencies = new Set<string>();
    const secrets: Value[] = [];
    const missing: VaultDependency[] = [];
    const certificateCalls = new Map<string, VaultDependency & { kind: "certificate" }>();
    const read = new Set<string>();
    const written = new Set<string>();
    let awaitsFile = false;
    const ports: TemplatePorts = {
      vaultResponse: (dependency) => {
        const name = nameOfDependency(dependency);
        dependencies.add(name);
        if (dependency.kind === "certificate") {
          certificateCalls.set(name, dependency);
          if (this.#usesIssuers && !isDryRun) responses.requireIssuers(name, destination);
        }
        const response = responses.get(dependency);
        if (response === undefined) missing.push(dependency);
        else if (response.kind !== "names") secrets.push(response.secret?.data);
        return response;
      },
      environmentVariable: (name) => process.env[name] ?? variables.get(name.replace(/^BAO_/, "VAULT_")),
      files: {
        read: (path) => {
          read.add(path);
          awaitsFile ||= isPendingFile?.(path) ?? false;
          if (awaitsFile) throw new Error("the file has not been written yet");
          return this.#files.read(path);
        },
        write: (path, ...content) => {
          written.add(path);
          // While a secret is missing, the content may be incomplete and must not replace a good file.
          if (!isDryRun && missing.length === 0) this.#files.write(path, ...content);
        },
      },
      nowMs: () => Date.now(),
    };
    let output: Uint8Array | Error;
    let pieces: OutputOrigin["pieces"] = [];
    try {
      ({ output, pieces } = this.#template.render(ports));
    } catch (error) {
      output = error as Error;
    }
    const inputFiles = [...read.difference(written)];
    return {
      output,
      dependencies,
      origin: { secrets, pieces },
      missing,
      certificateCalls,
      inputFiles,
      awaitsFile,
    };
  }

  /** Keeps the certificates of CSRs that only have a new key. @returns whether there were any */
  #carryOver({ certificateCalls }: Evaluation): boolean {
    const { responses, destination } = this.#options;
    const rekeyed = [...rekeyedCalls(this.#completeCalls, certificateCalls)];
    // Deleting the file is the way to force a new certificate.
    if (rekeyed.length === 0 || destination === undefined || !existsSync(destination)) return false;
    return rekeyed.filter(([name, call]) => responses.carryOver(name, call)).length > 0;
  }

  /** Offers the certificates in the files for the missing dependencies. */
  #adopt(missing: readonly VaultDependency[]): void {
    const { responses, templates = () => [this] } = this.#options;
    const calls = missing.filter(({ kind }) => kind === "certificate");
    if (calls.length === 0) return;
    const uses = templates().flatMap((template) => template.#certificateUse() ?? []);
    for (const call of calls) {
      const kept = reusableCertificate(nameOfDependency(call), uses);
      if (kept !== undefined) responses.adopt(call, kept);
    }
  }

  #certificateUse(): CertificateUse | undefined {
    if (!this.#usesCertificates) return undefined;
    this.#reached ??= this.#callsOf(this.#evaluate({ isDryRun: true }));
    return {
      ...this.#reached,
      destination: this.#options.destination,
      otherOutputs: this.#otherOutputs,
      usesIssuers: this.#usesIssuers,
    };
  }

  #callsOf({
    certificateCalls,
    missing,
    awaitsFile,
  }: Evaluation): Pick<CertificateUse, "calls" | "laterCalls"> {
    return {
      calls: certificateCalls,
      laterCalls: missing.length > 0 || awaitsFile ? this.#literalCalls : [],
    };
  }

  /** Resolves when the current write has finished. */
  async settled(): Promise<void> {
    await this.#last;
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#readFiles[Symbol.dispose]();
  }

  async #use(output: Uint8Array, origin: OutputOrigin): Promise<void> {
    if (this.#isClosed) return;
    try {
      await this.#options.onRendered(output, this.#completeDependencies, origin);
      this.#backoff.reset();
      this.#endFailure();
    } catch (error) {
      this.#fail(error as Error);
    }
  }

  /** Retries, since a disk may have free space again. `kubernetes status` relies on the repeated error. */
  #fail(error: Error): void {
    this.#isFailing = true;
    this.#options.onFailed(error, this.#options.name);
    this.#renderIn(this.#backoff.next());
  }

  #endFailure(): void {
    if (this.#isFailing) this.#options.onRecovered?.(this.#options.name);
    this.#isFailing = false;
  }

  #schedule({ wasMissing = false } = {}): void {
    this.#reached = undefined;
    // As in Vault Agent, `wait` delays only changes, not the first rendering. The change that led to a
    // missing secret has waited already.
    const wait = this.#renderings > 0 && !wasMissing ? this.#options.wait : undefined;
    const { minMs, maxMs } = wait ?? (this.#missing.size > 0 ? INCOMPLETE_WAIT : NO_WAIT);
    const nowMs = performance.now();
    if (this.#timer === undefined) this.#latestMs = nowMs + maxMs;
    this.#renderIn(Math.max(Math.min(minMs, this.#latestMs - nowMs), 0));
  }

  #renderIn(ms: number): void {
    clearTimeout(this.#timer);
    if (this.#isClosed) return;
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.render();
    }, ms);
  }
}

/** Avoids a copy, since each write collects the dependencies of all templates. */
function unionOf(a: ReadonlySet<string>, b: ReadonlySet<string>): ReadonlySet<string> {
  return a === b || b.isSubsetOf(a) ? a : a.union(b);
}

/** @throws Error for a template in UTF-16, whose actions would not be recognized */
function readSource(path: string, leftDelimiter = "{{"): Buffer {
  const content = readFileSync(path);
  const isWide = !content.includes(leftDelimiter) && decodeText(content)?.includes(leftDelimiter);
  if (isWide) throw new Error(`the template ${path} is saved in UTF-16: save it as UTF-8`);
  return content;
}
