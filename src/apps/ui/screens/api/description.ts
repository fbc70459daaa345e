// Loads the server's description of a mount's API.
import { send } from "../../api/client.ts";
import { objectOf } from "../../api/json.ts";
import { mounts } from "../../state/mounts.ts";
import { namespace } from "../../state/namespace.ts";
import { loadedLabels } from "../../texts/api-name.tsx";
import { type ApiPath, pathsIn } from "./open-api.ts";

/** By mount, with the accessor, since another engine may be enabled at the same path. */
const loaded = new Map<string, Promise<readonly ApiPath[]>>();

/** @param mount path with a trailing slash */
export function pathsOf(mount: string): Promise<readonly ApiPath[]> {
  const key = `${mount} ${mounts.value?.find(({ path }) => path === mount)?.accessor}`;
  const known = loaded.get(key);
  if (known) return known;
  const paths = describe(mount);
  loaded.set(key, paths);
  // Does not cache failures, such as those during an election.
  paths.catch(() => loaded.delete(key));
  return paths;
}

async function describe(mount: string): Promise<readonly ApiPath[]> {
  // Each namespace has its own system paths.
  const at = namespace.value;
  const { body } = await send({ method: "GET", path: mount, query: { help: "1" }, at, isQuiet: true });
  await loadedLabels;
  return pathsIn(objectOf(body.openapi));
}
