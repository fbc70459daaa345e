// All client activity of a run, and the checks of its results.
import type { Findings } from "../history/findings.ts";
import { checkLinearizability } from "../history/linearizability-check.ts";
import type { RunHistory } from "../history/run-history.ts";
import { every } from "../pause.ts";
import type { Requester } from "../requester.ts";
import type { Space } from "../scratch/scratch-kind.ts";
import { Clients } from "./clients.ts";
import { DeleteLoad } from "./delete-load.ts";
import { KvLoad } from "./kv-load.ts";
import { LimitedUseLoad } from "./limited-use-load.ts";
import { LoginRole } from "./login-role.ts";
import { LookupLoad } from "./lookup-load.ts";
import { PolicyLoad } from "./policy-load.ts";
import { Probes } from "./probes.ts";
import { rejectInterferingProxies } from "./proxy-check.ts";
import { ENTITIES, rolesOf, SettingLoad } from "./setting-load.ts";
import { SingleUseLoad } from "./single-use-load.ts";
import type { Load } from "./step.ts";
import { Subscriber } from "./subscriber.ts";
import { TokenLoad } from "./token-load.ts";

export interface WorkloadOptions {
  readonly requester: Requester;
  readonly space: Space;
  readonly history: RunHistory;
  readonly findings: Findings;
  readonly rate: number;
  readonly seed: number;
}

/** Shares of `-rate`. Probes have their own, so that waiting clients never delay them. */
export const RATE_SHARES = { probes: 0.4, clients: 0.4, events: 0.1, control: 0.1 } as const;

export function probeIntervalMs(rate: number): number {
  return 1000 / (rate * RATE_SHARES.probes);
}

export class Workload {
  readonly probes: Probes;
  readonly #options: WorkloadOptions;
  readonly #loads: readonly Load[];
  readonly #tokenRole: LoginRole;
  readonly #clients: Clients;
  readonly #subscribers: readonly Subscriber[];
  /** For setup and verification, while the probes' share is free. */
  readonly #requester: Requester;

  constructor(options: WorkloadOptions) {
    const { space, history, findings, rate, seed } = options;
    const { mount, namespace, isIsolated } = space;
    const limited = (share: number): Requester =>
      options.requester.with({ namespace, perSecond: rate * share });
    const context = { mount, findings };
    this.#options = options;
    this.#requester = limited(RATE_SHARES.probes + RATE_SHARES.clients);
    this.#tokenRole = new LoginRole(mount, "tokens");
    this.#loads = [
      new KvLoad(context),
      new DeleteLoad(context),
      new SettingLoad(rolesOf(mount)),
      new TokenLoad(context, this.#tokenRole, isIsolated),
      new SingleUseLoad(context, new LoginRole(mount, "single-use"), isIsolated),
      // Outside a scratch namespace, writing policies, entities or tokens would equal root access.
      ...(isIsolated
        ? [new PolicyLoad(), new SettingLoad(ENTITIES), new LimitedUseLoad(context), new LookupLoad()]
        : []),
    ];
    this.#clients = new Clients({
      requester: limited(RATE_SHARES.clients),
      loads: this.#loads,
      history,
      seed,
    });
    this.probes = new Probes(context, this.#clients);
    const requester = limited(RATE_SHARES.events);
    const subscribed = requester.isCoffer ? requester.endpoints : [];
    this.#subscribers = subscribed.map(
      (_, endpoint) => new Subscriber({ ...context, requester, history, endpoint }),
    );
    if (requester.isCoffer) return;
    findings.skip("events", "this server has no resumable event subscriptions");
    findings.skip("not-executed", "this server's 5xx responses count as unknown outcomes");
  }

  /** @throws ChaosError */
  async prepare(): Promise<void> {
    for (const load of this.#loads) await load.prepare?.(this.#requester);
    await rejectInterferingProxies(this.#requester, this.#options.space.mount, this.#tokenRole);
    for (const subscriber of this.#subscribers) await subscriber.prepare();
  }

  /** Resolves after `signal` is aborted and every request has a result. */
  async run(signal: AbortSignal): Promise<void> {
    await Promise.all([
      every(probeIntervalMs(this.#options.rate), signal, () => this.probes.send()),
      this.#clients.run(signal),
      ...this.#subscribers.map((subscriber) => subscriber.run(signal)),
    ]);
  }

  /** Compares the stored state with the history. @throws ChaosError if the cluster is unavailable */
  async verifyState(): Promise<void> {
    await this.probes.verify(this.#requester);
    await this.#clients.readEverywhere();
    for (const load of this.#loads) await load.verify?.(this.#requester);
    await Promise.all(this.#subscribers.map((subscriber) => subscriber.verify(this.probes.calls)));
  }

  verifyHistory(): void {
    checkLinearizability(this.#options.history.calls, this.#options.findings);
  }
}
