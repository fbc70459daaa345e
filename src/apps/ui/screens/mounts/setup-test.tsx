// The last step of a setup: a test with the saved settings, made of ordinary API requests.
import { useEffect, useRef, useState } from "preact/hooks";
import { type Call, namespaceFor, send } from "../../api/client.ts";
import { type JsonObject, textOf, textsOf } from "../../api/json.ts";
import { dataAt } from "../../api/read.ts";
import { ActionButton } from "../../parts/action-button.tsx";
import { Choice, Field, optionsOf } from "../../parts/field.tsx";
import { Link } from "../../parts/link.tsx";
import { May, useMay } from "../../parts/may.tsx";
import { messageOf, Notice } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { SubmitForm } from "../../parts/submit-form.tsx";
import { useKnownNames } from "../../state/known-names.ts";
import { loadMounts, type Mount } from "../../state/mounts.ts";
import { useResult } from "../../state/use-loaded.ts";
import { labelOf } from "../../texts/api-name.tsx";
import { descriptionOf } from "../../texts/catalog.ts";
import { fill, t } from "../../texts/texts.ts";
import { ValuesView } from "../api/values-view.tsx";
import { type AtProvider, logInAtProvider } from "../login/at-provider.ts";
import { ProviderNotice } from "../login/login.tsx";
import { logInAt, METHODS, type Method } from "../login/methods.ts";

export function SetupTest({ mount, base }: { mount: Mount; base: string }) {
  if (mount.kind === "auth") {
    const method = METHODS.find(({ type }) => type === mount.type);
    return method ? <LoginTest mount={mount} method={method} /> : null;
  }
  const roles = descriptionOf(mount.type, mount.kind)?.lists?.find(({ folder }) => folder.startsWith("role"));
  return roles ? <CredentialsTest mount={mount} roles={roles.folder} base={base} /> : null;
}

function LoginTest({ mount: { path, isListed }, method }: { mount: Mount; method: Method }) {
  const [values, setValues] = useState<Readonly<Record<string, string>>>({});
  const [waiting, setWaiting] = useState<AtProvider | undefined>(undefined);
  const [number, setNumber] = useState("");
  const [result, setResult] = useResult<{ auth: JsonObject; isLeft: boolean }>();
  const leaving = useRef(new AbortController());
  useEffect(() => () => leaving.current.abort(), []);
  const test = async (): Promise<void> => {
    setResult(undefined);
    const place = { at: namespaceFor(path), mount: path.slice("auth/".length, -1) };
    const there = { ...place, role: values.role ?? "", show: setWaiting, signal: leaving.current.signal };
    const auth = await (method.isAtProvider && !values.jwt
      ? logInAtProvider(there)
      : logInAt({ ...place, method }, values, setNumber)
    ).finally(() => {
      setWaiting(undefined);
      setNumber("");
    });
    setResult({ auth, isLeft: !(await revoked(textOf(auth.client_token), place.at)) });
  };
  return (
    <Panel title={t.testLogin} text={t.testLoginHint}>
      <SubmitForm submit={t.testNow} onSubmit={test}>
        <div class="fields">
          {method.fields.map(({ name, label, isSecret = false, isOptional = false }) => (
            <Field
              key={name}
              apiName={name}
              label={isOptional ? `${label} (${t.optional})` : label}
              value={values[name] ?? ""}
              onValue={(value) => setValues({ ...values, [name]: value })}
              required={!isOptional}
              isConcealed={isSecret}
            />
          ))}
        </div>
        {waiting && <ProviderNotice waiting={waiting} />}
        {number !== "" && <Notice kind="plain">{fill(t.tapNumber, { number })}</Notice>}
      </SubmitForm>
      {result && <Notice kind="good">{t.connectionWorks}</Notice>}
      {result?.isLeft && <Notice kind="plain">{t.testNotRevoked}</Notice>}
      {result && method.isForUsers && !isListed && <ListButton path={path} />}
      {result?.auth.mfa_requirement && <Notice kind="plain">{t.resultMfaRequired}</Notice>}
      {/* A login has no policies until it passes MFA. */}
      {result?.auth.client_token && (
        <ValuesView data={{ policies: result.auth.policies, metadata: result.auth.metadata }} />
      )}
    </Panel>
  );
}

function ListButton({ path }: { path: string }) {
  const tune = `sys/${path}tune`;
  const list = () =>
    send({ method: "POST", path: tune, body: { listing_visibility: "unauth" } }).then(loadMounts);
  return (
    <May to={["write"]} at={tune}>
      <ActionButton text={t.listed} act={list} />
    </May>
  );
}

/** A login that still needs MFA has no token. Batch tokens cannot be revoked. */
async function revoked(token: string, at: string): Promise<boolean> {
  if (token === "") return true;
  const call = { method: "POST", path: "auth/token/revoke-self", token, at, isQuiet: true } as const;
  return send(call).then(
    () => true,
    () => false,
  );
}

const REVOKE = "sys/leases/revoke";

function CredentialsTest({ mount, roles, base }: { mount: Mount; roles: string; base: string }) {
  const names = useKnownNames(mount.path + roles);
  const [chosen, setRole] = useState("");
  const [works, setWorks] = useResult<true>();
  // The test must not leave credentials behind.
  const mayRevoke = useMay(["write"], REVOKE);
  if (!names || !mayRevoke) return null;
  const role = chosen || (names[0] ?? "");
  const test = async (): Promise<void> => {
    setWorks(undefined);
    const { lease_id } = (await send(await credentialsRequest(mount, `${roles}/${role}`, role))).body;
    // Revocation is synchronous by default, and `allowed_parameters` may not include `sync`.
    if (lease_id)
      await send({ method: "POST", path: REVOKE, body: { lease_id } }).catch((error: unknown) => {
        throw new Error(`${fill(t.testLeaseStays, { id: textOf(lease_id) })} ${messageOf(error)}`);
      });
    setWorks(true);
  };
  return (
    <Panel title={t.testConnection} text={t.testRoleHint}>
      {role === "" ? (
        <Link to={`${base}${roles}/`}>{t.testNeedsRole}</Link>
      ) : (
        <SubmitForm submit={t.testNow} onSubmit={test}>
          <div class="fields">
            <Choice
              label={labelOf({ name: "role" })}
              value={role}
              options={optionsOf(names)}
              onValue={setRole}
            />
          </div>
        </SubmitForm>
      )}
      {works && <Notice kind="good">{t.testWorks}</Notice>}
    </Panel>
  );
}

async function credentialsRequest({ path, type }: Mount, rolePath: string, role: string): Promise<Call> {
  if (type === "gcp") {
    const isToken = (await dataAt(path + rolePath)).secret_type === "access_token";
    return { method: "GET", path: `${path}${rolePath}/${isToken ? "token" : "key"}` };
  }
  if (type !== "kubernetes") return { method: "GET", path: `${path}creds/${role}` };
  const allowed = textsOf((await dataAt(path + rolePath)).allowed_kubernetes_namespaces);
  const kubernetes_namespace = allowed.find((name) => name !== "*") ?? "default";
  return { method: "POST", path: `${path}creds/${role}`, body: { kubernetes_namespace } };
}
