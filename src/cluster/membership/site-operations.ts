// Lists the cluster's sites and starts a move of the votes to another one. Runs on the unsealed leader;
// autopilot carries out the move.

import type { Transaction } from "#core/state/transaction.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { KvReader } from "#storage/kv-store.ts";
import { DEFAULT_AUTOPILOT } from "./autopilot/autopilot-config.ts";
import { healthOf, type MemberHealth, observedMembers } from "./autopilot/autopilot-plan.ts";
import { type SiteMoveStep, siteMoveStep } from "./autopilot/site-move-plan.ts";
import { type ClusterStatus, type MemberView, readClusterState } from "./cluster-view.ts";
import type { ConsensusCaller } from "./consensus-methods.ts";
import {
  MAIN_SITE_KEY,
  mainSiteOf,
  mainSiteRecord,
  SITE_MOVE_KEY,
  siteMoveRecord,
  unlessRestoredOver,
} from "./main-site.ts";
import { retireSite } from "./retire-site.ts";

interface Seen {
  readonly status: ClusterStatus;
  readonly members: readonly MemberView[];
  readonly health: readonly MemberHealth[];
}

export class SiteOperations {
  readonly #consensus: ConsensusCaller;
  readonly #thread: { readonly store: Pick<KvReader, "get"> };

  constructor(consensus: ConsensusCaller, thread: { readonly store: Pick<KvReader, "get"> }) {
    this.#thread = thread;
    this.#consensus = consensus;
  }

  async read(transaction: Transaction): Promise<JsonObject> {
    const seen = await this.#see();
    const { status, members } = seen;
    const leader = members.find(({ incarnation }) => incarnation === status.leader);
    const mainSite = mainSiteOf(
      unlessRestoredOver(() => transaction.read(mainSiteRecord, MAIN_SITE_KEY)),
      leader,
    );
    const names = [...new Set(members.flatMap(({ site }) => site ?? []))].sort();
    const move = unlessRestoredOver(() => transaction.read(siteMoveRecord, SITE_MOVE_KEY));
    return {
      main_site: mainSite ?? "",
      sites: names.map((name) => siteBody(name, name === mainSite, seen)),
      move: move
        ? { to: move.to, ...moveBody(siteMoveStep(seen.health, move.to, status.committed), members) }
        : null,
    };
  }

  /**
   * Starts the move. A move to the primary site cancels an unfinished one.
   * @throws VaultError when the site could not become the primary
   */
  async move(transaction: Transaction, site: string | undefined): Promise<void> {
    const { status, members, health } = await this.#see();
    const sites = [...new Set(members.flatMap((member) => member.site ?? []))].sort().join(", ");
    if (!site || !members.some((member) => member.site === site)) {
      throwInvalid(`site: expected one of the cluster's sites, which are ${sites || "not configured"}`);
    }
    const homeless = health.filter((member) => member.isVoter && member.site === undefined);
    if (homeless.length > 0) {
      throwInvalid(`${namesOf(homeless, members)} would keep a vote: configure the site of each node first`);
    }
    if (!health.some((member) => member.site === site && member.wantsVote)) {
      throwInvalid(`no node of ${site} may vote: all of them joined as non-voters`);
    }
    const connected = new Set(status.progress.flatMap((one) => (one.isConnected ? one.incarnation : [])));
    const unready = health.filter((member) => {
      const isThere = member.isLeader || (member.isHealthy && connected.has(member.incarnation));
      return member.site === site && member.wantsVote && !(isThere && member.isSealed !== true);
    });
    if (unready.length > 0) {
      throwInvalid(`${namesOf(unready, members)} is not ready: start, unseal or remove it first`);
    }
    const leader = members.find(({ incarnation }) => incarnation === status.leader);
    const mainSite = mainSiteOf(
      unlessRestoredOver(() => transaction.read(mainSiteRecord, MAIN_SITE_KEY)),
      leader,
    );
    const isUnderWay =
      unlessRestoredOver(() => transaction.read(siteMoveRecord, SITE_MOVE_KEY)) !== undefined;
    if (site === mainSite && !isUnderWay) return;
    transaction.write(siteMoveRecord, SITE_MOVE_KEY, { to: site, sinceMs: transaction.nowMs });
  }

  async retire(transaction: Transaction, site: string): Promise<string[]> {
    const { members } = await this.#consensus.call("clusterView");
    return await retireSite(transaction, { store: this.#thread.store, members }, site);
  }

  async #see(): Promise<Seen> {
    const { status, members } = await readClusterState(this.#consensus);
    const health = observedMembers(status, members).map((member) =>
      healthOf(member, DEFAULT_AUTOPILOT, status.lastIndex),
    );
    return { status, members, health };
  }
}

function siteBody(name: string, isMain: boolean, { status, members, health }: Seen): JsonObject {
  const nodes = members.filter((member) => member.site === name);
  const ids = new Set(nodes.map(({ incarnation }) => incarnation));
  const ofSite = health.filter(({ incarnation }) => ids.has(incarnation));
  const roundTrips = status.progress.flatMap(({ incarnation, roundTripMs }) =>
    ids.has(incarnation) && roundTripMs !== undefined ? [roundTripMs] : [],
  );
  return {
    name,
    main: isMain,
    nodes: nodes.map(({ nodeId }) => nodeId),
    voters: ofSite.filter(({ isVoter }) => isVoter).length,
    healthy: ofSite.every(({ isHealthy }) => isHealthy),
    failover_pending: nodes.filter((node) => node.isFailoverPending).map(({ nodeId }) => nodeId),
    /** Entries that the best node of the site lacks. */
    behind: Math.max(0, status.lastIndex - Math.max(0, ...ofSite.map(({ match }) => match))),
    round_trip_ms: roundTrips.length === 0 ? 0 : Math.round(Math.min(...roundTrips) * 10) / 10,
  };
}

const PROGRESS: Readonly<Record<SiteMoveStep["kind"], string>> = {
  wait: "waits until the nodes of the site are ready",
  promote: "promotes the first node of the site to voter",
  "hand-over": "transfers the leadership",
  settle: "moves the other votes",
};

function moveBody(step: SiteMoveStep, members: readonly MemberView[]): JsonObject {
  const unready = step.kind === "wait" ? step.unready : [];
  return {
    progress: PROGRESS[step.kind],
    waits_for: members.filter(({ incarnation }) => unready.includes(incarnation)).map(({ nodeId }) => nodeId),
  };
}

function namesOf(health: readonly MemberHealth[], members: readonly MemberView[]): string {
  const ids = health.map(({ incarnation }) => incarnation);
  return members
    .filter(({ incarnation }) => ids.includes(incarnation))
    .map(({ nodeId }) => nodeId)
    .join(", ");
}
