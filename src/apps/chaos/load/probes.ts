// Writes of unique keys at a fixed interval. They measure outages, and a list shows exactly which were
// executed.
import { textsOf } from "#lib/client/json-text.ts";
import { type Call, placeOf } from "../history/run-history.ts";
import { dataOf, type Requester, summaryOf } from "../requester.ts";
import type { Clients } from "./clients.ts";
import { expectStatus, isServer503, type LoadContext } from "./step.ts";

const KEYS_PER_LIST = 1000;

export class Probes {
  /** By key. */
  readonly calls = new Map<string, Call>();
  /** Run time of the latest acknowledgment. */
  acknowledgedAtMs = 0;
  readonly #context: LoadContext;
  readonly #clients: Clients;
  #sent = 0;

  constructor(context: LoadContext, clients: Clients) {
    this.#context = context;
    this.#clients = clients;
  }

  /** Writes through the next address. @returns whether the write was acknowledged */
  async send(): Promise<boolean> {
    const { mount, findings } = this.#context;
    const number = this.#sent++;
    const key = `${prefixOf(number)}${number}`;
    const call = await this.#clients.perform(number, {
      name: "probe write",
      check: "linearizability",
      request: { method: "POST", path: `${mount}/data/${key}`, json: { data: { number } } },
      settle: (result) => void expectStatus(result, 200),
      fail: (result) => findings.count("not-executed", Number(isServer503(result))),
    });
    this.calls.set(key, call);
    if (call.outcome === "completed") this.acknowledgedAtMs = call.atMs + call.tookMs;
    return call.outcome === "completed";
  }

  async verify(requester: Requester): Promise<void> {
    const { mount, findings } = this.#context;
    const stored = new Set<string>();
    for (let number = 0; number < this.#sent; number += KEYS_PER_LIST) {
      const prefix = prefixOf(number);
      const path = `${mount}/metadata/${prefix}`;
      const list = await requester.require({ method: "GET", path, query: [["list", "true"]] }, 404);
      for (const key of textsOf(dataOf(list).keys)) stored.add(prefix + key);
    }
    for (const [key, call] of this.calls) {
      if (call.outcome === "completed") findings.count("linearizability");
      if (call.outcome === "completed" && !stored.has(key))
        findings.violate("linearizability", `${placeOf(call)} was acknowledged, but ${key} is lost`);
      if (call.outcome === "not executed" && stored.has(key))
        findings.violate(
          "not-executed",
          `${placeOf(call)} failed (${summaryOf(call)}), but ${key} is stored`,
        );
    }
  }
}

function prefixOf(number: number): string {
  return `probes/${Math.floor(number / KEYS_PER_LIST)}/`;
}
