import { useMemo, useState } from "preact/hooks";
import { commandLine } from "#lib/base/shell-word.ts";
import { type ApiResponse, send } from "../../api/client.ts";
import { type JsonObject, objectOf, textOf, textsOf } from "../../api/json.ts";
import { fetchList, hasStatus } from "../../api/read.ts";
import { Button } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { crumbsOf, Head } from "../../parts/crumbs.tsx";
import { Field } from "../../parts/field.tsx";
import { Link } from "../../parts/link.tsx";
import { May } from "../../parts/may.tsx";
import { Failure, Waiting } from "../../parts/notice.tsx";
import { OpenByName } from "../../parts/open-by-name.tsx";
import { NAME_COLUMN, type PickItem, PickList, TIME_COLUMNS } from "../../parts/pick-list.tsx";
import { SubmitForm } from "../../parts/submit-form.tsx";
import { allMounts } from "../../state/all-mounts.ts";
import { isAllowed, sendIfAllowed } from "../../state/capabilities.ts";
import { foldersInPolicies, hasPaginationLimit } from "../../state/names-from-policies.ts";
import { namespace } from "../../state/namespace.ts";
import { useRedirect } from "../../state/place.ts";
import { useAction, useLoaded } from "../../state/use-loaded.ts";
import { type PartOfList, usePages } from "../../state/use-pages.ts";
import { fill, t } from "../../texts/texts.ts";
import { ValuesView } from "../api/values-view.tsx";
import { isKv } from "../secrets/kv.ts";

const AREA = [t.leases, "cluster/leases/"] as const;

export function Leases({ segments }: { segments: readonly string[] }) {
  const path = segments.join("/");
  return path === "" || path.endsWith("/") ? (
    <LeaseFolder key={path} path={path} />
  ) : (
    <Lease key={path} id={path} />
  );
}

const LOOKUP = "sys/leases/lookup/";
const PAGE = 1000;

const COLUMNS = [NAME_COLUMN, { title: t.columnOwner, value: ({ more }: PickItem) => more }, ...TIME_COLUMNS];

function isLimited(path: string): Promise<boolean> {
  return hasPaginationLimit(LOOKUP + path).catch(() => false);
}

async function readPart(path: string, after: string, paged = isLimited(path)): Promise<PartOfList<PickItem>> {
  const isPaged = await paged;
  const query = { limit: String(PAGE), ...(after !== "" && { after }) };
  const read = (method: "SCAN" | "LIST"): Promise<JsonObject> =>
    fetchList({ method, path: LOOKUP + path, query, isPaged }, sendIfAllowed);
  // A scan omits the leases of tokens.
  const data = await read(path.startsWith("auth/") ? "LIST" : "SCAN").catch((error: unknown) => {
    // Vault's policies have no `scan` capability, so this lists one prefix at a time.
    if (hasStatus(error, 403)) return read("LIST");
    throw error;
  });
  const keys = textsOf(data.keys);
  const info = objectOf(data.key_info);
  const items = keys.map((name): PickItem => {
    const { display_name, issue_time, expire_time } = objectOf(info[name]);
    const times = { begins: textOf(issue_time), ends: textOf(expire_time) };
    return {
      key: path + name,
      name,
      more: textOf(display_name),
      to: `cluster/leases/${path}${name}`,
      ...times,
    };
  });
  return { items, next: keys.length < PAGE ? undefined : keys.at(-1) };
}

/** The outermost prefixes that the session can list, sorted, and whether they may omit a mount. */
async function allowedPrefixes(): Promise<{ prefixes: readonly string[]; isPartial: boolean }> {
  const [all, named, knowsMounts] = await Promise.all([
    allMounts("secret", "auth"),
    foldersInPolicies(LOOKUP).catch(() => []),
    isAllowed("sys/mounts", ["read"]),
  ]);
  const mounts = all.filter((mount) => !isKv(mount)).map(({ path }) => path);
  const candidates = [...new Set(["", ...mounts, ...named])].sort();
  const mayList = await Promise.all(
    candidates.map((path) => isAllowed((LOOKUP + path).slice(0, -1), ["list", "sudo"])),
  );
  const allowed = candidates.filter((_, at) => mayList[at]);
  const prefixes = allowed.filter((path) => !allowed.some((one) => one !== path && path.startsWith(one)));
  const omitsMount = mounts.some((path) => !prefixes.some((one) => path.startsWith(one)));
  return { prefixes, isPartial: omitsMount || !knowsMounts };
}

/**
 * Reads all leases. A rule of the `default` policy hides the top-level prefix even from users whose other
 * policies allow everything, so they read one prefix at a time.
 */
async function readAll(
  after: string,
  onPartial: (isPartial: boolean) => void,
): Promise<PartOfList<PickItem>> {
  const { prefixes, isPartial } = await allowedPrefixes();
  onPartial((isPartial && prefixes[0] !== "") || prefixes.length === 0);
  // Without any prefix, this reports the denial.
  if (!prefixes[0]) return readPart("", after);
  const items: PickItem[] = [];
  const paged = isLimited("");
  for (const path of prefixes.filter((one) => one > after || after.startsWith(one))) {
    const part = await readPart(path, after.startsWith(path) ? after.slice(path.length) : "", paged);
    items.push(...part.items.map((item) => ({ ...item, name: item.key })));
    if (part.next !== undefined) return { items, next: path + part.next };
  }
  return { items, next: undefined };
}

/** A policy can limit revocation to a prefix only if the lease ID is in the path. */
async function revokeLease(id: string): Promise<unknown> {
  const path = "sys/leases/revoke";
  const command = commandLine("vault lease revoke", {}, id);
  const isInBody = await isAllowed(path, ["write"]);
  return send({
    method: "POST",
    ...(isInBody ? { path, body: { lease_id: id }, command } : { path: `${path}/${id}` }),
  });
}

function LeaseFolder({ path }: { path: string }) {
  const [isPartial, setPartial] = useState(false);
  const found = usePages((after) => (path === "" ? readAll(after, setPartial) : readPart(path, after)), path);
  const leases = useMemo(
    () => ({ ...found, items: found.items?.filter(({ name }) => !name.endsWith("/")) }),
    [found.items, found.isLoading, found.error],
  );
  const ending = useAction();
  const revokeAll = (): Promise<void> =>
    ending.run(async () => {
      if (!(await confirmed(fill(t.revokeAllQuestion, { path }), t.revokeAll))) return;
      const command = commandLine("vault lease revoke -prefix", {}, path);
      await send({ method: "POST", path: `sys/leases/revoke-prefix/${path.replace(/\/$/, "")}`, command });
      found.reload();
    });
  return (
    <>
      <Head
        title={path === "" ? t.leases : `${path.split("/").at(-2)}/`}
        above={path === "" ? [[t.cluster, "cluster/"]] : crumbsOf(AREA, "", path)}
        text={path === "" ? t.leasesHint : undefined}
        isCode={path !== ""}
      >
        {path === "" && namespace.value === "" && (
          <May to={["list"]} at="sys/quotas/lease-count">
            <Link to="cluster/sys/quotas/lease-count/" class="button">
              {t.leaseQuotas}
            </Link>
          </May>
        )}
        {path !== "" && (
          <Button class="danger" disabled={ending.isBusy} text={t.revokeAll} onClick={revokeAll} />
        )}
      </Head>
      <Failure error={ending.error} />
      {isPartial && <PrefixForm />}
      <Folders path={path} items={found.items ?? []} />
      {/* All of them may be in folders below. */}
      {leases.items?.length === 0 && found.items?.length ? (
        <p class="empty">{t.leasePickPrefix}</p>
      ) : (
        <PickList
          found={leases}
          label={t.leases}
          columns={COLUMNS}
          empty={t.noLeases}
          question={t.revokeLeasesQuestion}
          revoke={revokeLease}
        />
      )}
      {path !== "" && hasStatus(found.error, 403) && (
        <OpenByName to={(name) => `cluster/leases/${path}${name}`} />
      )}
    </>
  );
}

/** Rules with `+` or part of a name allow prefixes that the UI cannot find. */
function PrefixForm() {
  const redirect = useRedirect();
  const [prefix, setPrefix] = useState("");
  const open = async (): Promise<void> => redirect(`cluster/leases/${prefix.trim().replace(/\/?$/, "/")}`);
  return (
    <SubmitForm submit={t.show} onSubmit={open}>
      <Field
        label={t.leasePrefix}
        hint={t.leasesPartial}
        value={prefix}
        onValue={setPrefix}
        placeholder="aws/creds/deploy/"
        required
        isCode
      />
    </SubmitForm>
  );
}

/** Links to the next path segments, to narrow down the list. */
function Folders({ path, items }: { path: string; items: readonly PickItem[] }) {
  const names = new Set(items.map(({ name }) => name.slice(0, name.indexOf("/") + 1)).filter(Boolean));
  if (names.size === 0) return null;
  return (
    <nav class="tags" aria-label={t.leasesBelow}>
      <span class="muted">{t.leasesBelow}</span>
      {[...names].map((name) => (
        <Link key={name} to={`cluster/leases/${path}${name}`} class="tag code">
          {name}
        </Link>
      ))}
    </nav>
  );
}

function Lease({ id }: { id: string }) {
  const redirect = useRedirect();
  const found = useLoaded(() => look(id), [id]);
  const { isBusy, error, run } = useAction();
  const renew = (): Promise<void> =>
    run(async () => {
      const command = commandLine("vault lease renew", {}, id);
      await send({ method: "POST", path: "sys/leases/renew", body: { lease_id: id }, command });
      found.reload();
    });
  const revoke = (): Promise<void> =>
    run(async () => {
      if (!(await confirmed(fill(t.revokeLeaseQuestion, { id }), t.revoke))) return;
      await revokeLease(id);
      redirect(`cluster/leases/${id.slice(0, id.lastIndexOf("/") + 1)}`);
    });
  const data = found.value?.data;
  const isOver = hasStatus(found.error, 400);
  return (
    <>
      <Head title={id.split("/").at(-1) ?? id} above={crumbsOf(AREA, "", id)} isCode>
        {data?.renewable === true && <Button disabled={isBusy} text={t.renewLease} onClick={renew} />}
        {data && <Button class="danger" disabled={isBusy} text={t.revoke} onClick={revoke} />}
      </Head>
      <Failure error={isOver ? new Error(t.leaseOver) : (found.error ?? error)} />
      {!data && !found.error && <Waiting />}
      {data && (
        <section class="panel" aria-label={t.details}>
          <ValuesView data={data} />
        </section>
      )}
    </>
  );
}

function look(id: string): Promise<ApiResponse> {
  const command = commandLine("vault lease lookup", {}, id);
  return send({ method: "POST", path: "sys/leases/lookup", body: { lease_id: id }, command });
}
