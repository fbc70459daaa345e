// One form that gives an application read access to a folder, and then shows how it logs in.
import { useState } from "preact/hooks";
import { commandLine } from "#lib/base/shell-word.ts";
import { Button } from "../../parts/button.tsx";
import { CopyButton } from "../../parts/copy.tsx";
import { Choice, Field, optionsOf } from "../../parts/field.tsx";
import { Failure, LoadingOrFailure, Notice } from "../../parts/notice.tsx";
import { ShownOnceSecret } from "../../parts/one-time-secret.tsx";
import { Panel } from "../../parts/panel.tsx";
import { SubmitForm } from "../../parts/submit-form.tsx";
import { allMounts } from "../../state/all-mounts.ts";
import type { Mount } from "../../state/mounts.ts";
import { namespace } from "../../state/namespace.ts";
import { useAction, useLoaded } from "../../state/use-loaded.ts";
import { labelOf } from "../../texts/api-name.tsx";
import { t } from "../../texts/texts.ts";
import {
  type AppRoleLogin,
  createAccess,
  type FolderAccess,
  folderPolicy,
  issueLogin,
  rolePath,
} from "./folder-access.ts";
import { valuesPath } from "./kv.ts";
import { podTemplate } from "./pod-template.ts";

interface AccessPanelProps {
  mount: Mount;
  folder: string;
  onClose(): void;
}

/** The Helm chart keeps the administrator's login apart from those of applications. */
const ADMINISTRATORS = "auth/coffer-admin/";
const NAME = /^\w([\w.-]*\w)?$/;

export function AccessPanel({ mount, folder, onClose }: AccessPanelProps) {
  const { value: methods, error } = useLoaded(
    async () => (await allMounts("auth")).filter(({ type }) => type === "kubernetes" || type === "approle"),
    [],
  );
  const [created, setCreated] = useState<FolderAccess | undefined>(undefined);
  const [login, setLogin] = useState<AppRoleLogin | undefined>(undefined);
  const issuing = useAction();
  const policy = folderPolicy(mount, folder);
  const create = async (access: FolderAccess): Promise<void> => {
    if (!NAME.test(access.name)) throw new Error(t.giveAccessName);
    if (!(await createAccess(access))) return;
    // The role exists even if this user may not issue its credentials.
    if (access.method.type === "approle") await issuing.run(async () => setLogin(await issueLogin(access)));
    setCreated(access);
  };
  if (!methods) return <LoadingOrFailure error={error} />;
  const first = methods.find(({ path }) => path !== ADMINISTRATORS);
  return (
    <Panel title={t.giveAccess} actions={<Button text={t.close} onClick={onClose} />}>
      {!policy && <Notice kind="bad">{t.giveAccessPattern}</Notice>}
      {!first && <Notice kind="plain">{t.giveAccessMethod}</Notice>}
      {policy && first && !created && (
        <AccessForm methods={methods} first={first} policy={policy} onCreate={create} />
      )}
      {created && <Notice kind="good">{t.saved}</Notice>}
      {created?.method.type === "kubernetes" && (
        <Snippet
          title={t.giveAccessPod}
          text={podTemplate(
            created,
            { path: valuesPath(mount, folder), version: mount.version },
            namespace.value,
          )}
        />
      )}
      {created && login && (
        <>
          <ShownOnceSecret name={t.secretId} value={login.secretId} file="secret-id.txt" />
          <Snippet title={t.programLogin} text={loginCommand(created, login)} />
        </>
      )}
      <Failure error={issuing.error} />
    </Panel>
  );
}

interface AccessFormProps {
  methods: readonly Mount[];
  first: Mount;
  policy: string;
  onCreate(access: FolderAccess): Promise<void>;
}

function AccessForm({ methods, first, policy, onCreate }: AccessFormProps) {
  const [path, setPath] = useState(first.path);
  const [typed, setTyped] = useState("");
  const [account, setAccount] = useState("");
  const [podNamespace, setPodNamespace] = useState("");
  const [audience, setAudience] = useState("vault");
  const method = methods.find((one) => one.path === path) ?? first;
  const name = typed.trim().toLowerCase();
  const binding = method.type === "kubernetes" && {
    bound_service_account_names: [account.trim()],
    bound_service_account_namespaces: [podNamespace.trim()],
    ...(audience.trim() !== "" && { audience: audience.trim() }),
  };
  const access = { method, name, policy, role: { ...binding, token_policies: [name], token_ttl: "1h" } };
  return (
    <SubmitForm submit={t.create} onSubmit={() => onCreate(access)} isOpened>
      <Field label={t.name} value={typed} onValue={setTyped} required isCode />
      <Choice
        label={t.method}
        value={path}
        onValue={setPath}
        options={optionsOf(methods.map((one) => one.path))}
      />
      {binding && (
        <>
          <Field
            label={t.giveAccessNamespace}
            value={podNamespace}
            onValue={setPodNamespace}
            required
            isCode
          />
          <Field label={t.giveAccessAccount} value={account} onValue={setAccount} required isCode />
          <Field
            label={labelOf({ name: "audience", type: "string" })}
            value={audience}
            onValue={setAudience}
            isCode
          />
        </>
      )}
      <Snippet title={`sys/policies/acl/${name}`} text={policy} />
      <Snippet
        title={rolePath(access)}
        text={Object.entries(access.role)
          .map(([key, value]) => `${key} = ${JSON.stringify(value)}`)
          .join("\n")}
      />
    </SubmitForm>
  );
}

function Snippet({ title, text }: { title: string; text: string }) {
  return (
    <div>
      <div class="row">
        <h3>{title}</h3>
        <CopyButton text={text} label={title} />
      </div>
      <pre class="value">{text}</pre>
    </div>
  );
}

function loginCommand({ method }: FolderAccess, { roleId }: AppRoleLogin): string {
  const target = { address: location.origin, namespace: namespace.value || undefined };
  return commandLine(
    "vault write",
    target,
    `${method.path}login`,
    `role_id=${roleId}`,
    "secret_id=@secret-id.txt",
  );
}
