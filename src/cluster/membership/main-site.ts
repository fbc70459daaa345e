// The DR primary site, whose nodes vote. Members of other sites only replicate; those without a site vote.
import { DamagedRecordError } from "#core/barrier/sealed-record.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { SiteRole } from "#storage/shared/node-status.ts";

export interface MainSite {
  readonly site: string;
  /** Log time. */
  readonly sinceMs: number;
}

export const MAIN_SITE_KEY = clusterKey("site", "main");
export const mainSiteRecord = jsonRecord<MainSite>("main-site", 1);

/** A restore keeps the site records but may replace their key. Autopilot then writes them again. */
export function unlessRestoredOver<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof DamagedRecordError) return undefined;
    throw error;
  }
}

interface SitedMember extends Sited {
  readonly incarnation: number;
  readonly isVoter: boolean;
}

interface Sited {
  readonly site?: string | undefined;
}

/** Until a primary is recorded, it is the leader's site: an existing cluster gets its sites node by node. */
export function mainSiteOf(recorded: MainSite | undefined, leader: Sited | undefined): string | undefined {
  return recorded?.site ?? leader?.site;
}

export function votesHere({ site }: Sited, mainSite: string | undefined): boolean {
  return site === undefined || site === mainSite;
}

/** The role of the site of member `self`. Known on sealed nodes too, unlike the record. */
export function siteRoleOf(members: readonly SitedMember[], self: number): SiteRole {
  const own = members.find(({ incarnation }) => incarnation === self)?.site;
  if (own === undefined || members.every(({ site }) => site === own)) return "alone";
  return members.some(({ site, isVoter }) => site === own && isVoter) ? "main" : "following";
}

/** The role `main` does not tell: a node also has it while other voters have no site yet. */
export function hasDrSecondary(members: readonly SitedMember[]): boolean {
  return members.some(({ incarnation }) => siteRoleOf(members, incarnation) === "following");
}

/** A planned move of the votes to another site. Any leader can continue it. */
export interface SiteMove {
  readonly to: string;
  /** Log time. */
  readonly sinceMs: number;
}

export const SITE_MOVE_KEY = clusterKey("site", "move");
export const siteMoveRecord = jsonRecord<SiteMove>("site-move", 1);
