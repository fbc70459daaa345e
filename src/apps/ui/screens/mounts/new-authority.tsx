// The first CA of a PKI mount: a root, an intermediate signed by another CA on this server, or an import.
import { useEffect, useState } from "preact/hooks";
import { send } from "../../api/client.ts";
import { numberOf, textOf, textsOf } from "../../api/json.ts";
import { unless } from "../../api/read.ts";
import { Choice, Field, optionsOf, Switch } from "../../parts/field.tsx";
import { Link } from "../../parts/link.tsx";
import { Notice } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { SubmitForm } from "../../parts/submit-form.tsx";
import { dataIfAllowed, isAllowedNow } from "../../state/capabilities.ts";
import { mounts } from "../../state/mounts.ts";
import { useStore } from "../../state/store.ts";
import { announceChange, useLoaded } from "../../state/use-loaded.ts";
import { labelFor } from "../../texts/api-name.tsx";
import { fill, t } from "../../texts/texts.ts";
import { durationText } from "../api/field-values.ts";
import { ActionForm } from "./action-form.tsx";
import type { MountPageProps } from "./part-props.ts";

const KINDS = [
  { value: "root", text: t.rootAuthority },
  { value: "below", text: t.authorityBelow },
  { value: "import", text: t.importIt },
] as const;

const FORMS = {
  root: {
    template: "root/generate/{exported}",
    values: { exported: "internal" },
    title: t.newAuthority,
    action: t.create,
  },
  import: { template: "issuers/import/bundle", values: {}, title: t.importAuthority, action: t.importIt },
};

export function NewAuthority({ mount, base, onDone }: MountPageProps & { onDone(): void }) {
  const [kind, setKind] = useState<(typeof KINDS)[number]["value"]>("root");
  const done = (): void => {
    onDone();
    announceChange();
  };
  return (
    <>
      <Notice kind="plain">{t.noAuthority}</Notice>
      <Switch label={t.newAuthority} value={kind} options={KINDS} onValue={setKind} />
      {kind === "root" && <LifetimeLimit mount={mount} />}
      {kind === "below" ? (
        <IntermediateAuthority mount={mount} base={base} onDone={done} />
      ) : (
        <ActionForm key={kind} mount={mount} type="pki" {...FORMS[kind]} onSent={done} />
      )}
    </>
  );
}

/** The TTL that the form proposes. */
const ROOT_TTL_SECONDS = 3650 * 86_400;

/** The server shortens a longer TTL, and warns only after it has created the CA. */
function LifetimeLimit({ mount }: { mount: string }) {
  const { value: tuning, reload } = useLoaded(
    async () => (await unless([403, 404], dataIfAllowed(`sys/mounts/${mount}tune`))) ?? {},
    [mount],
  );
  // Saving the mount's settings reloads the mounts.
  useEffect(() => mounts.subscribe(reload), [reload]);
  const seconds = numberOf(tuning?.max_lease_ttl);
  if (!tuning || seconds >= ROOT_TTL_SECONDS) return null;
  return (
    <Notice kind="plain">{fill(t.authorityLimit, { ttl: durationText(seconds) || "max_lease_ttl" })}</Notice>
  );
}

interface Wanted {
  readonly mount: string;
  /** The mount whose default issuer signs the new CA. */
  readonly parent: string;
  readonly name: string;
  readonly ttl: string;
  readonly keyType: string;
}

/** The private key never leaves the mount: only a CSR is signed. */
async function createIntermediate({ mount, parent, name, ttl, keyType }: Wanted): Promise<void> {
  const names = { common_name: name };
  const key = { ...names, key_type: keyType };
  const open = ["common_name", "key_type", "csr", "ttl", "issuer_name"];
  const post = (path: string, body: object) => send({ method: "POST", path, body, open });
  const made = await post(`${mount}intermediate/generate/internal`, key);
  const signing = { ...names, csr: textOf(made.data.csr), ttl };
  const signed = await post(`${parent}issuer/default/sign-intermediate`, signing);
  const take = `${mount}issuers/import/cert`;
  for (const [pem, issuer_name] of [
    [textOf(signed.data.certificate), "intermediate"],
    [textsOf(signed.data.ca_chain).join("\n"), parent.slice(0, -1).replaceAll("/", "-")],
  ]) {
    const { data } = await post(take, { pem_bundle: pem });
    const [id] = textsOf(data.imported_issuers);
    const path = `${mount}issuer/${id}`;
    // The name is optional, and many policies lack `patch`.
    if (id && (await isAllowedNow(path, ["patch"])))
      await send({ method: "PATCH", path, body: { issuer_name } });
  }
}

function IntermediateAuthority({ mount, base, onDone }: MountPageProps & { onDone(): void }) {
  const others = (useStore(mounts) ?? []).filter(({ type, path }) => type === "pki" && path !== mount);
  const [name, setName] = useState("");
  const [ttl, setTtl] = useState("1825d");
  const [keyType, setKeyType] = useState("ec");
  const [chosen, setParent] = useState("");
  const parent = chosen || (others[0]?.path ?? "");
  const create = (): Promise<void> => createIntermediate({ mount, parent, name, ttl, keyType }).then(onDone);
  return (
    <Panel title={t.authorityBelow}>
      {others.length > 0 && (
        <SubmitForm submit={t.create} onSubmit={create}>
          <div class="pair">
            <Field {...labelFor({ name: "common_name" })} value={name} onValue={setName} required />
            <Choice
              label={t.signedBy}
              value={parent}
              options={optionsOf(others.map(({ path }) => path))}
              onValue={setParent}
            />
            <Field {...labelFor({ name: "ttl" })} value={ttl} onValue={setTtl} required />
            <Choice
              {...labelFor({ name: "key_type" })}
              value={keyType}
              options={optionsOf(["ec", "rsa", "ed25519", "mldsa"])}
              onValue={setKeyType}
            />
          </div>
        </SubmitForm>
      )}
      <p class="muted">{t.signedElsewhere}</p>
      <p class="row">
        <Link to={`${base}intermediate/generate/internal`}>{t.signingRequest}</Link>
        <Link to={`${base}intermediate/set-signed`}>{t.signedAnswer}</Link>
      </p>
    </Panel>
  );
}
