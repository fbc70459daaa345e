// Names a lost or damaged node.json or node.pem at startup. The node would otherwise start under another
// identity, which its cluster rejects without saying why.
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { readPeers } from "#cluster/membership/peer-list.ts";
import type { Logger } from "#lib/base/logger.ts";
import { isSelfSignedPair } from "#lib/crypto/self-signed-pair.ts";
import { stateDirectory } from "#storage/disk/state-directory.ts";
import { REPLACE_DATA } from "#storage/storage-errors.ts";

const CREDENTIALS_ADVICE =
  "If the cluster has other members, copy and remove this node's data directory, and let it join again. If it has none, delete the file and restart";

/** Call before either file is created. @throws Error if a member's data has no node.json */
export function checkIdentityFiles(dataDirectory: string, logger: Logger): void {
  const [record, credentials] = [join(dataDirectory, "node.json"), join(dataDirectory, "node.pem")];
  if (!existsSync(record)) {
    if (
      existsSync(credentials) &&
      hasData(join(dataDirectory, "log")) &&
      hasData(stateDirectory(dataDirectory))
    )
      throw new Error(`${record} is missing, but the directory contains a member's data: ${REPLACE_DATA}`);
    return;
  }
  // Neither stops the node: a sole voter works with any certificate.
  if (existsSync(credentials)) {
    if (!isSelfSignedPair(readFileSync(credentials)))
      logger.error(`${credentials} is damaged. ${CREDENTIALS_ADVICE}`);
  } else if (readPeers(dataDirectory).length > 0) {
    logger.error(`${credentials} is missing, so the other members will reject this node: ${REPLACE_DATA}`);
  }
}

function hasData(directory: string): boolean {
  const names = existsSync(directory) ? readdirSync(directory) : [];
  return names.some((name) => /\.(log|ldb)$/.test(name) && statSync(join(directory, name)).size > 0);
}
