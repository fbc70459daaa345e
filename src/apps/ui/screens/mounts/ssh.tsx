// SSH access: signs a key, or creates a one-time password.
import { type ApiResponse, send } from "../../api/client.ts";
import { textOf } from "../../api/json.ts";
import { unless } from "../../api/read.ts";
import { ActionButton } from "../../parts/action-button.tsx";
import { IconButton } from "../../parts/button.tsx";
import { CopyButton } from "../../parts/copy.tsx";
import { download } from "../../parts/download.ts";
import { useMay } from "../../parts/may.tsx";
import { LoadingOrFailure, Notice, Waiting } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { dataIfAllowed } from "../../state/capabilities.ts";
import { useChanges, useLoaded } from "../../state/use-loaded.ts";
import { t } from "../../texts/texts.ts";
import { ActionForm } from "./action-form.tsx";
import type { MountPageProps, PartProps } from "./part-props.ts";

export function SshLogin({ mount, name }: PartProps) {
  const path = `${mount}roles/${name}`;
  const role = useLoaded(() => dataIfAllowed(path), [path]);
  useChanges(role.reload);
  const mayGetPassword = useMay(["write"], `${mount}creds/${name}`);
  if ((!role.value && !role.error) || mayGetPassword === undefined) return <Waiting />;
  // If the role is not readable, the user's permissions suggest its type.
  const action = (role.value ? role.value.key_type === "otp" : mayGetPassword)
    ? { template: "creds/{role}", title: t.newSshPassword, action: t.make }
    : { template: "sign/{role}", title: t.signSshKey, action: t.sign, show: SignedKey };
  return <ActionForm key={action.template} mount={mount} type="ssh" values={{ role: name }} {...action} />;
}

function SignedKey(response: ApiResponse) {
  const key = textOf(response.data.signed_key);
  return (
    <div class="form" role="status">
      <Notice kind="good">{t.signedKeyHint}</Notice>
      <PublicText text={key} label={t.signedKey} file="id-cert.pub" isResult />
    </div>
  );
}

interface PublicTextProps {
  text: string;
  label: string;
  file: string;
  isResult?: boolean;
}

function PublicText({ text, label, file, isResult }: PublicTextProps) {
  return (
    <div class="command">
      <code class="clipped">{text}</code>
      <CopyButton text={text} label={label} isResult={isResult} />
      <IconButton icon="download" label={`${t.download}: ${label}`} onClick={() => download(file, text)} />
    </div>
  );
}

/** Empty if there is no CA yet. */
async function publicKey(mount: string): Promise<string> {
  return textOf((await unless([400, 404], dataIfAllowed(`${mount}config/ca`)))?.public_key);
}

/** The public key of the CA, which hosts must trust. */
export function SshAuthority({ mount }: MountPageProps) {
  const { value, error, reload } = useLoaded(() => publicKey(mount), [mount]);
  const make = async (): Promise<void> => {
    await send({ method: "POST", path: `${mount}config/ca`, body: { generate_signing_key: true } });
    reload();
  };
  if (value === undefined) return <LoadingOrFailure error={error} />;
  return (
    <Panel title={t.sshAuthority} text={value ? t.sshAuthorityHint : t.noSshAuthority}>
      {value ? (
        <PublicText text={value} label={t.sshAuthority} file="trusted-user-ca-keys.pem" />
      ) : (
        <ActionButton class="primary" text={t.makeKey} act={make} />
      )}
    </Panel>
  );
}
