// The running agent: a server session, the templates that use it, and the `exec` child process. If the login
// settings have not changed, a reload replaces only the templates.
import { isUtf8 } from "node:buffer";
import { resolve } from "node:path";
import type { Logger } from "#lib/base/logger.ts";
import { CommandError, TemplateFile } from "./files/template-file.ts";
import { WriteBatches } from "./files/write-batches.ts";
import { Listeners } from "./listener/listeners.ts";
import { exceeds, type FallbackScope, scopeOf } from "./login/fallback-scope.ts";
import { RetiredSessions } from "./login/retired-sessions.ts";
import { Session, type SessionOptions, type SessionStart } from "./login/session.ts";
import type { LoginCount } from "./login/token-renewer.ts";
import type { AgentState } from "./persist/agent-state.ts";
import { beginSession, serverOf, usableState } from "./persist/resumption.ts";
import { StateFile } from "./persist/state-file.ts";
import { HeapLimiter } from "./process/heap-limiter.ts";
import { serverVariables } from "./process/run-command.ts";
import { Supervisor } from "./process/supervisor.ts";
import { HeldSecrets, NEXT_PROCESS } from "./secrets/held-secrets.ts";
import { LiveTemplate, type OnRendered } from "./secrets/live-template.ts";
import type { AgentSettings } from "./settings/agent-settings.ts";
import { connectionPart, loginRetryPart, methodPart, sinkPart } from "./settings/settings-parts.ts";
import type { TemplateText } from "./settings/template-blocks.ts";

interface Variable {
  readonly value: string;
  readonly dependencies: ReadonlySet<string>;
}

const EXITING = "the agent is exiting";

export class Agent {
  readonly #logger: Logger;
  readonly #exited = Promise.withResolvers<number>();
  #settings: AgentSettings;
  #session: Session;
  /** That of the current settings. */
  #scope: FallbackScope;
  /** That of the last settings whose login the previous token belongs to. */
  #previousScope: FallbackScope;
  #supervisor: Supervisor | undefined;
  #templates: readonly LiveTemplate[];
  readonly #heap = new HeapLimiter();
  readonly #batches = new WriteBatches();
  readonly #logins: LoginCount = { successes: 0, failures: 0 };
  readonly #credentials = new Map<string, string>();
  readonly #environment = new Map<string, Variable>();
  readonly #held = new HeldSecrets<Session>();
  readonly #retired = new RetiredSessions({
    held: this.#held,
    settings: () => this.#settings,
    open: (settings) => this.#openSession(settings),
    isCached: (token) => this.#listeners.mayCacheFor(token),
  });
  readonly #listeners: Listeners;
  readonly #stateFile: StateFile;
  /** Set while a reload has opened new listeners, but has not replaced the session yet. */
  #withholdsToken = false;
  #isTokenWritten = false;
  /** Absolute paths. Any other sink is missing, or is from an earlier run or configuration. */
  readonly #writtenSinks = new Set<string>();
  #isExiting = false;
  /** The last queued lifecycle step. Never rejects. */
  #lastStep: Promise<unknown> = Promise.resolve();
  /** The settings of templates whose files were written at least once. */
  readonly #finished = new WeakSet<object>();

  /** @throws Error for a template that cannot be read or parsed */
  constructor(settings: AgentSettings, logger: Logger) {
    this.#logger = logger;
    this.#settings = settings;
    this.#scope = scopeOf(settings);
    this.#previousScope = this.#scope;
    this.#session = this.#openSession(settings);
    this.#templates = this.#openTemplates(settings, this.#session);
    this.#supervisor = this.#openSupervisor(settings);
    this.#listeners = new Listeners({
      client: () => this.#session.client,
      token: () => (this.#withholdsToken ? undefined : this.#session.token),
      server: () => this.#session.server,
      isRenewed: (token) => this.#session.renews(token) || this.#retired.renews(token),
      namespace: () => this.#session.namespace,
      logins: this.#logins,
      logger,
      onQuit: () => void this.stop("SIGTERM"),
      onDenied: () => this.#session.checkRevocation(),
      onCached: () => this.#stateFile.changed(),
      onEvicted: () => {
        this.#retired.closeUnused(this.#session);
        this.#stateFile.changed();
      },
    });
    this.#stateFile = new StateFile({ settings: settings.persist, logger, state: () => this.#state() });
  }

  /**
   * @param onStarted called when the listeners accept requests
   * @returns the exit code
   */
  async run(onStarted: () => void = () => undefined): Promise<number> {
    try {
      await this.#enqueue(() => this.#start(onStarted));
    } catch (error) {
      await this.#exited.promise;
      throw error;
    }
    return await this.#exited.promise;
  }

  /** Keeps the token if the login settings are the same. @throws as the constructor; nothing changes then */
  reload(settings: AgentSettings): Promise<void> {
    return this.#enqueue(() => this.#reload(settings));
  }

  signal(signal: NodeJS.Signals): void {
    this.#supervisor?.signal(signal);
  }

  /** Stops the `exec` child process first. The agent exits with the child's exit code. */
  async stop(signal: NodeJS.Signals): Promise<void> {
    // A child may need a second signal, such as another Ctrl-C, to exit.
    if (this.#isExiting) this.signal(signal);
    this.#exit(undefined, signal);
    await this.#exited.promise;
  }

  /**
   * Runs startup, reloads and shutdown one at a time. Shutdown is the last step that changes anything, so it
   * closes whatever the earlier steps opened.
   */
  #enqueue<Result>(step: () => Promise<Result>): Promise<Result> {
    const result = this.#lastStep.then(step);
    this.#lastStep = result.catch(() => undefined);
    return result;
  }

  async #start(onStarted: () => void): Promise<void> {
    try {
      const earlier = usableState(await this.#stateFile.takeOver(), this.#settings);
      await this.#listeners.use(this.#settings, earlier);
      this.#held.otherFiles = earlier?.otherFiles ?? [];
      for (const replaced of earlier?.replaced ?? []) this.#retired.resume(replaced);
      // A login would consume credentials that the next agent needs.
      if (this.#isExiting) return;
      onStarted();
      this.#previousScope = earlier?.scope ?? this.#scope;
      this.#beginSession({ earlier, withholdsPrevious: exceeds(this.#scope, this.#previousScope) });
      this.#begin();
      // An init container may be a retry, and a failed start may be repeated: both leave the file.
      if (!this.#settings.exitAfterAuth) this.#stateFile.consume();
    } catch (error) {
      this.#exit(1);
      throw error;
    }
  }

  async #reload(settings: AgentSettings): Promise<void> {
    if (this.#isExiting) throw new Error(EXITING);
    const before = this.#session;
    const scope = scopeOf(settings);
    const previousScope = this.#tokenScope();
    const withholdsPrevious = exceeds(scope, previousScope);
    const keepsMethod = methodPart(settings) === methodPart(this.#settings);
    // Without a usable token there is nothing to lose, and the old backoff may still take long.
    const retriesNow = this.#logins.isFailing && loginRetryPart(settings) !== loginRetryPart(this.#settings);
    const keepsSession =
      keepsMethod &&
      !retriesNow &&
      connectionPart(settings) === connectionPart(this.#settings) &&
      withholdsPrevious === exceeds(this.#scope, previousScope);
    const hasNewProgram = JSON.stringify(settings.exec) !== JSON.stringify(this.#settings.exec);
    const previousToken = keepsMethod ? before.lastToken : undefined;
    using unused = new DisposableStack();
    const session = keepsSession ? before : unused.use(this.#openSession(settings, before));
    // These two can fail, so they come before anything is stopped.
    const templates = this.#openTemplates(settings, session);
    await this.#reloadListeners(settings, keepsSession);
    await closeAll(this.#templates);
    if (hasNewProgram) await this.#supervisor?.stop();
    if (this.#isExiting) throw new Error(EXITING);
    // No await follows, so that callbacks never see a mix of the old and new configuration.
    unused.move();
    this.#forgetChangedSinks(settings);
    if (hasNewProgram) this.#held.processStopped();
    if (!keepsSession) this.#retired.add(before);
    this.#settings = settings;
    this.#session = session;
    this.#scope = scope;
    this.#previousScope = previousScope;
    this.#withholdsToken = false;
    this.#templates = templates;
    this.#isTokenWritten = false;
    if (hasNewProgram) this.#supervisor = this.#openSupervisor(settings);
    this.#environment.clear();
    this.#stateFile.use(settings.persist);
    if (!keepsSession) this.#stateFile.changed();
    if (!keepsSession) this.#beginSession({ earlier: before.unresumed, previousToken, withholdsPrevious });
    this.#begin();
    if (keepsSession) session.use(settings);
  }

  /** That of the settings that the last token belongs to. */
  #tokenScope(): FallbackScope {
    const ownsToken = this.#session.hasLoggedIn || this.#scope.login === this.#previousScope.login;
    return ownsToken ? this.#scope : this.#previousScope;
  }

  #beginSession(start: SessionStart): void {
    beginSession(
      { settings: this.#settings, session: this.#session, retired: this.#retired, held: this.#held },
      start,
    );
  }

  /** New listeners may admit clients that must not act with the token of the replaced login. */
  async #reloadListeners(settings: AgentSettings, keepsSession: boolean): Promise<void> {
    this.#withholdsToken = !keepsSession && this.#listeners.differFrom(settings);
    try {
      await this.#listeners.use(settings);
    } catch (error) {
      this.#withholdsToken = false;
      throw error;
    }
  }

  #forgetChangedSinks(settings: AgentSettings): void {
    for (const path of this.#writtenSinks)
      if (sinkPart(settings, path) !== sinkPart(this.#settings, path)) this.#writtenSinks.delete(path);
  }

  /** Only the first call has an effect. @param code default: that of the child process, or 0 */
  #exit(code: number | undefined, signal: NodeJS.Signals = "SIGTERM"): void {
    if (this.#isExiting) return;
    this.#isExiting = true;
    // The child gets the signal immediately, even if a step is in progress.
    const stopped = this.#supervisor?.stop(signal);
    const shutDown = async (): Promise<number> => {
      const childCode = await stopped;
      // First, so that no file gets a lease that the saved state lacks.
      const written = closeAll(this.#templates);
      await this.#stateFile.close();
      this.#session[Symbol.dispose]();
      this.#retired[Symbol.dispose]();
      await this.#listeners.close();
      await Promise.all([written, this.#session.sinksWritten]);
      return code ?? childCode ?? 0;
    };
    this.#exited.resolve(this.#enqueue(shutDown));
  }

  #state(): AgentState {
    const own = { ...this.#session.saved(), files: this.#held.filesFrom(this.#session) };
    const replaced = this.#retired.saved(this.#session);
    const origin = { scope: this.#tokenScope(), server: serverOf(this.#settings) };
    const owners = { isFromInit: this.#settings.exitAfterAuth, otherFiles: this.#held.otherFiles };
    return { ...own, ...origin, ...owners, replaced, responses: this.#listeners.responses() };
  }

  #fail(error: Error): void {
    if (this.#isExiting) return;
    this.#logger.error(`${EXITING}: ${error.message}`);
    this.#exit(1);
  }

  #begin(): void {
    this.#held.keepFiles(this.#settings.templates.map(({ destination }) => destination));
    const { responses } = this.#session;
    responses.onResponse = (name) => {
      this.#held.wasReadAgain(name);
      for (const template of this.#templates) template.responded(name);
    };
    responses.isNeeded = (name) => this.#templates.some((template) => template.needs(name));
    for (const template of this.#templates) template.render();
    this.#forgetUnused();
  }

  #openSession(settings: AgentSettings, before?: Session): Session {
    const options: SessionOptions = {
      settings,
      logger: this.#logger,
      logins: this.#logins,
      credentials: this.#credentials,
      onSinkWritten: (path) => {
        this.#writtenSinks.add(resolve(path));
        for (const template of this.#templates) template.fileWritten();
      },
      onTokenWritten: () => {
        this.#isTokenWritten = true;
        this.#exitIfDone();
      },
      onGranted: () => this.#stateFile.changed(),
      onFallbackReplaced: (token, secrets) => {
        this.#held.move(this.#session, this.#retired.resume({ token, secrets, files: {} }));
        this.#forgetUnused();
        this.#stateFile.changed();
      },
      onFatal: (error) => this.#fail(error),
    };
    return new Session(options, before);
  }

  #openTemplates(settings: AgentSettings, session: Session): readonly LiveTemplate[] {
    const sinks = new Set(settings.autoAuth?.sinks.map(({ path }) => resolve(path)));
    const shared = (text: TemplateText) => ({
      isPendingFile: (path: string) => sinks.has(resolve(path)) && !this.#writtenSinks.has(resolve(path)),
      text,
      responses: session.responses,
      variables: serverVariables(settings.vault),
      templates: () => this.#templates,
      heap: this.#heap,
      onRecovered: (name: string): void => this.#logger.info(`${name}: no longer failing`),
      onFailed: (error: Error, template: string): void => {
        // The application that a command signals is not running yet.
        const isFatal = text.isErrorFatal && !(settings.isInitContainer && error instanceof CommandError);
        if (settings.templateConfig.exitsOnRetryFailure && isFatal) this.#fail(error);
        else this.#logger.error(error.message, { template });
      },
    });
    const files = settings.templates.map((template) => {
      const { source, destination, wait } = template;
      const file = new TemplateFile(template, settings.vault, this.#logger, this.#batches);
      const onRendered: OnRendered = async (output, dependencies, origin) => {
        // A failed write leaves the old output in place, and a failed command the new one.
        this.#held.add(destination, session, dependencies);
        this.#stateFile.changed();
        const hasLeasedCertificate = session.responses.hasLeasedCertificate(dependencies);
        const { checksFormat } = settings.templateConfig;
        await file.write(output, { hasLeasedCertificate, origin: checksFormat ? origin : undefined });
        this.#held.replace(destination, session, dependencies);
        this.#stateFile.changed();
        this.#forgetUnused();
        this.#finished.add(template);
        this.#exitIfDone();
      };
      const name = source ?? destination;
      return new LiveTemplate({ ...shared(template), name, destination, wait, onRendered });
    });
    const variables = settings.envTemplates.map((template) => {
      const onRendered = async (output: Uint8Array, dependencies: ReadonlySet<string>): Promise<void> =>
        this.#setVariable(template.name, output, dependencies);
      return new LiveTemplate({ ...shared(template), name: template.source ?? template.name, onRendered });
    });
    return [...files, ...variables];
  }

  #setVariable(name: string, output: Uint8Array, dependencies: ReadonlySet<string>): void {
    const value = new TextDecoder("utf-8", { ignoreBOM: true }).decode(output);
    const isNew = this.#environment.get(name)?.value !== value;
    if (isNew && !isUtf8(output))
      this.#logger.warn(`the variable ${name} is not valid UTF-8, so bytes were replaced: pass it as base64`);
    this.#environment.set(name, { value, dependencies });
    this.#runProgram();
    this.#forgetUnused();
  }

  #openSupervisor({ exec }: AgentSettings): Supervisor | undefined {
    if (exec === undefined) return undefined;
    return new Supervisor({
      settings: exec,
      logger: this.#logger,
      onStart: () => {
        this.#held.processStarted();
        this.#forgetUnused();
      },
      onEnd: (code) => this.#exit(code),
    });
  }

  #runProgram(): void {
    const names = this.#settings.envTemplates.map(({ name }) => name);
    if (!names.every((name) => this.#environment.has(name))) return;
    const held = [...this.#environment.values()].flatMap(({ dependencies }) => [...dependencies]);
    this.#held.replace(NEXT_PROCESS, this.#session, new Set(held));
    const values = names.map((name) => [name, this.#environment.get(name)?.value ?? ""]);
    this.#supervisor?.use(Object.fromEntries(values));
  }

  #forgetUnused(): void {
    const wanted = new Set(this.#templates.flatMap(({ dependencies }) => [...dependencies]));
    this.#session.responses.keepOnly(wanted, this.#held.namesFrom(this.#session));
    this.#retired.closeUnused(this.#session);
  }

  #exitIfDone(): void {
    const { exitAfterAuth, templates } = this.#settings;
    if (this.#isExiting || !exitAfterAuth || !this.#isTokenWritten) return;
    if (!templates.every((template) => this.#finished.has(template))) return;
    this.#logger.info("all files are written; exiting because exit_after_auth is set");
    this.#exit(0);
  }
}

async function closeAll(templates: readonly LiveTemplate[]): Promise<void> {
  for (const template of templates) template[Symbol.dispose]();
  await Promise.all(templates.map((template) => template.settled()));
}
