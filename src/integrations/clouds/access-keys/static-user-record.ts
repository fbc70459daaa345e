// Static roles: users that exist already, whose access keys the engine replaces.
import type { RotationSchedule } from "#sdk/framework/rotation-schedule.ts";
import { StoredFolder } from "#sdk/framework/stored-folder.ts";
import { jsonRecord } from "#sdk/logical/record.ts";

export interface StaticRoleRecord {
  username: string;
  rotation: RotationSchedule;
}

export const staticRoles = new StoredFolder(
  "static-role/",
  jsonRecord<StaticRoleRecord>("cloud-static-user", 1),
);
/** Credentials of this kind belong to static roles, by the role's name. */
export const STATIC = "static";

/** The static role of each user, by user name. */
export const owners = new StoredFolder(
  "static-owner/",
  jsonRecord<{ role: string }>("cloud-static-owner", 1),
);
