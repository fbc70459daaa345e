// One API path: its list, its stored values, and the forms for its operations.
import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";
import { type ApiResponse, send } from "../../api/client.ts";
import type { JsonObject } from "../../api/json.ts";
import { hasStatus, unless } from "../../api/read.ts";
import { ActionButton } from "../../parts/action-button.tsx";
import { Button } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { download } from "../../parts/download.ts";
import { Link } from "../../parts/link.tsx";
import { May } from "../../parts/may.tsx";
import { Failure, Notice, Waiting } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { sendIfAllowed } from "../../state/capabilities.ts";
import { useRedirect } from "../../state/place.ts";
import { announceChange, type Loaded, useChanges, useLoaded } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import { isKv } from "../secrets/kv.ts";
import { Collection } from "./collection.tsx";
import { isStored, runsOperation } from "./destructive.ts";
import { readOf, storedIn } from "./field-values.ts";
import { filled, itemOf, knownPart, type Match } from "./match.ts";
import type { ApiPath } from "./open-api.ts";
import { isPlugin, PluginVersions } from "./plugin-versions.tsx";
import { ResponseView } from "./response-view.tsx";
import { SendForm } from "./send-form.tsx";
import { SettingsView, ValuesView } from "./values-view.tsx";

interface PathPageProps {
  mount: string;
  type: string;
  paths: readonly ApiPath[];
  found: Match<ApiPath>;
  /** URL of the mount below /ui/. */
  base: string;
  /** The most frequent actions, shown first. */
  children?: ComponentChildren;
  /** Shown below the settings, once they are stored. */
  next?: ComponentChildren;
}

export function PathPage({ mount, type, paths, found, base, children, next }: PathPageProps) {
  const { path, values, isComplete } = found;
  const item = itemOf(paths, path.template);
  const address = isComplete ? filled(path.template, values) : undefined;
  const readsAtOnce = address !== undefined && isStored(path);
  // A key's `config` cannot be read, but the key has its values.
  const isConfig =
    path.read === undefined &&
    paths.some((one) => `${one.template}/config` === path.template && isStored(one));
  const stored = useLoaded(async () => {
    // A 404 means that it does not exist yet: the form creates it.
    if (readsAtOnce) return unless([404], send(readOf(mount + address)));
    if (!isConfig || !address) return undefined;
    return unless(
      [403, 404],
      sendIfAllowed({ method: "GET", path: mount + address.replace(/\/config$/, "") }),
    );
  }, [mount, address]);
  useChanges(stored.reload);
  const mayExist = isFoundOrDenied(stored);
  if (useFirstLoad(stored, mount + address) && (readsAtOnce || isConfig)) return <Waiting />;
  return (
    <>
      <Failure error={stored.error} />
      {isPlugin(mount, path) && <PluginVersions values={values} />}
      {readsAtOnce && !stored.value && !stored.error && <Missing {...{ mount, type, path, address }} />}
      {(!readsAtOnce || mayExist) && children}
      {path.list !== undefined && (
        <Collection
          mount={mount}
          type={type}
          folder={address ?? path.template.replace(/\/?\{.*$/, "")}
          item={item}
          // An LDAP role's path can also be a folder of roles.
          hidesEmpty={stored.value !== undefined}
          newText={item?.template.startsWith(`${path.template}/{`) ? t.create : undefined}
          values={values}
          base={base}
        />
      )}
      {path.read !== undefined && !readsAtOnce && path.list === undefined && !children && address && (
        <ReadButton path={mount + address} />
      )}
      <OfferedSettings {...{ mount, type, path, paths, values, stored, base }} />
      {(stored.value || path.read === undefined) && next}
      {address !== undefined && <Related paths={paths} found={found} base={base} />}
      {address !== undefined && (stored.value || hasNoForm(path)) && !stored.value?.data?.builtin && (
        <DeleteButton {...{ mount, path, address, base }} />
      )}
    </>
  );
}

/** A reload must not unmount a form, which would discard its input and its result. */
function useFirstLoad({ isLoading }: Loaded<unknown>, path: string): boolean {
  const loaded = useRef("");
  if (!isLoading) loaded.current = path;
  return loaded.current !== path;
}

interface MissingProps extends Pick<PathPageProps, "mount" | "type"> {
  path: ApiPath;
  address: string;
}

function Missing({ mount, type, path, address }: MissingProps) {
  if (!path.template.endsWith("}") || runsOperation(path) || isPlugin(mount, path)) return null;
  // It may be a folder, and an empty list says so itself.
  if (!hasForm(type, path) && path.list !== undefined) return null;
  const text = hasForm(type, path) ? t.notThere : t.gone;
  return <Notice kind="plain">{fill(text, { name: address, path: address })}</Notice>;
}

/** The keys of a KV v1 secret are user-defined, so a generated form has no fields for them. */
function hasForm(type: string, { write, fields }: ApiPath): boolean {
  return write !== undefined && (fields.length > 0 || !isKv({ type }));
}

/** A role or key may be usable without being readable. */
function isFoundOrDenied({ value, error }: Loaded<unknown>): boolean {
  return value !== undefined || hasStatus(error, 403);
}

interface StoredProps extends Pick<PathPageProps, "mount" | "type" | "paths" | "base"> {
  path: ApiPath;
  values: Readonly<Record<string, string>>;
  stored: Loaded<ApiResponse | undefined>;
}

/** Settings that cannot be read get a form only if they can be written. */
function OfferedSettings(props: StoredProps) {
  const { mount, path, values, stored } = props;
  if (!hasStatus(stored.error, 403)) return <Stored {...props} />;
  return (
    <May to={["write"]} at={mount + knownPart(path.template, values)}>
      <Stored {...props} />
    </May>
  );
}

/** Objects that a second write cannot change. Mounts are changed at their `tune` path. */
const CREATE_ONLY = /^(system (mounts|auth)\/\{path\}|ssh config\/ca)$/;

function settingsOf({ type, path, values, stored: { value } }: StoredProps): JsonObject | undefined {
  // The keys of a KV secret are user-defined, so they must not be mistaken for settings and renamed.
  return isKv({ type }) ? value?.data : value && storedIn(value, knownPart(path.template, values));
}

/** The new path of an issuer or key that was renamed at the path with its old name. */
function renamedTo(address: string, before: JsonObject | undefined, after: JsonObject): string | undefined {
  const [, kind, ref] = /^(issuer|key)\/(.+)/.exec(address) ?? [];
  const name = `${kind}_name`;
  const isRenamed = ref && before?.[name] === ref && name in after && after[name] !== ref;
  return isRenamed ? `${kind}/${after[name] || after[`${kind}_id`]}` : undefined;
}

/** The stored settings, or the form for creating them. */
function Stored(props: StoredProps) {
  const { mount, type, path, paths, values, stored } = props;
  /** The settings when the form was opened. It sends only edits, so it must never create the object. */
  const [opened, setOpened] = useState<JsonObject | undefined>(undefined);
  const [isSaved, setSaved] = useState(false);
  const redirect = useRedirect();
  if (stored.value?.file)
    return <FileResponse name={path.template} file={stored.value.file} text={stored.value.text} />;
  const data = settingsOf(props) ?? opened;
  // Some objects are changed at another path: the path that creates keys does not accept their settings.
  const own = paths.find(({ template }) => template === `${path.template}/config`);
  const changing = data && own?.write !== undefined ? own : path;
  const isOperation = runsOperation(path);
  if (data && !opened) {
    return (
      <Panel
        title={isOperation ? t.state : t.settings}
        actions={
          hasForm(type, path) &&
          !CREATE_ONLY.test(`${type} ${path.template}`) && (
            <May to={["write"]} at={mount + knownPart(changing.template, values)}>
              <Button text={isOperation ? `${t.run}…` : t.change} onClick={() => setOpened(data)} />
            </May>
          )
        }
      >
        {isSaved && <Notice kind="good">{isOperation ? t.isDone : t.saved}</Notice>}
        <SettingsView
          type={type}
          data={data}
          fields={path.fields}
          // In version 1 of kv, any path below the mount is a secret.
          areSecret={isKv({ type }) && path.template.startsWith("{")}
        />
      </Panel>
    );
  }
  if (!hasForm(type, path)) return null;
  return (
    <SendForm
      key={!data}
      mount={mount}
      type={type}
      path={changing}
      values={values}
      stored={data}
      {...((data || isStored(path)) && !isOperation && { title: t.settings, action: t.save })}
      {...(data && { onCancel: () => setOpened(undefined) })}
      onSent={({ status, data: saved }, address) => {
        // Reading the status of a completed rekey fails, and the error would replace this response.
        if (isOperation && saved.complete === true) return;
        const moved = renamedTo(address, data, saved);
        if (moved) return redirect(props.base + moved, "replace");
        announceChange();
        setSaved(true);
        // Keeps the response on the screen.
        if (status === 204 || data) setOpened(undefined);
      }}
    />
  );
}

const ENDINGS: Readonly<Record<string, string>> = {
  "application/pkix-crl": "crl",
  "application/pkix-cert": "cer",
};

/** Binary data can be downloaded, PEM is also shown. */
function FileResponse({ name, file, text }: { name: string; file: Blob; text: string }) {
  const own = name.replace(/\/(der|pem)$/, "").replaceAll("/", "-");
  return (
    <Panel title={t.answer}>
      {/^[\t\n\r -~]*$/.test(text) ? (
        <ValuesView data={{ [own]: text }} />
      ) : (
        <div class="row">
          <Button
            icon="download"
            text={t.download}
            onClick={() => download(`${own}.${ENDINGS[file.type] ?? "bin"}`, file)}
          />
        </div>
      )}
    </Panel>
  );
}

/** For paths whose read creates something new. */
function ReadButton({ path }: { path: string }) {
  const [response, setResponse] = useState<ApiResponse | undefined>(undefined);
  const read = async (): Promise<void> => setResponse(await send({ method: "GET", path }));
  return (
    <>
      <ActionButton class="primary" text={t.read} act={read} />
      {response && <ResponseView response={response} title={t.answer} />}
    </>
  );
}

function hasNoForm(path: ApiPath): boolean {
  return path.write === undefined && !isStored(path);
}

interface DeleteButtonProps extends Pick<PathPageProps, "mount" | "base"> {
  path: ApiPath;
  address: string;
}

/** @returns the question, the action, and the name to type, if any */
function deletion({ mount, path, address }: DeleteButtonProps): Parameters<typeof confirmed> {
  // Mounts and namespaces get the same question as on their own screens.
  const kind = /^sys\/(mounts|auth|namespaces)\/\{path\}$/.exec(mount + path.template)?.[1];
  const name = `${address.replace(/^(mounts|namespaces)\//, "")}/`;
  if (kind === "namespaces") return [fill(t.deleteNamespaceQuestion, { path: name }), t.delete, name];
  if (kind) return [fill(t.disableQuestion, { path: name }), t.disable, name];
  // The operation's own summary names what else it deletes.
  const effect = path.delete === path.summary ? "" : `\n${path.delete}`;
  return [fill(t.deleteQuestion, { path: mount + address }) + effect, t.delete];
}

function DeleteButton(props: DeleteButtonProps) {
  const { mount, address, base } = props;
  const redirect = useRedirect();
  if (props.path.delete === undefined) return null;
  const path = mount + address;
  const remove = async (): Promise<void> => {
    if (!(await confirmed(...deletion(props)))) return;
    await send({ method: "DELETE", path });
    // Only an item has a list above it; `config/ca` has none.
    const isItem = props.path.template.includes("{");
    redirect(base + (isItem ? address.slice(0, address.lastIndexOf("/") + 1) : ""));
  };
  return (
    <May to={["delete"]} at={path}>
      <ActionButton class="danger" icon="trash" text={t.delete} act={remove} />
    </May>
  );
}

/** Other actions for the same object, such as rotating this key. */
function Related({ paths, found, base }: Pick<PathPageProps, "paths" | "found" | "base">) {
  const names = Object.keys(found.values);
  const related = paths.flatMap((path) => {
    const address = filled(path.template, found.values);
    const isOther = path !== found.path && names.some((name) => path.template.includes(`{${name}}`));
    return address !== undefined && isOther ? [{ path, address }] : [];
  });
  if (related.length === 0) return null;
  return (
    <details class="panel">
      <summary>{t.related}</summary>
      <ul class="links">
        {related.map(({ path, address }) => (
          <li key={path.template}>
            <Link to={base + address}>{address}</Link> <span class="muted">{path.summary}</span>
          </li>
        ))}
      </ul>
    </details>
  );
}
