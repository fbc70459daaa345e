// Copies or moves a secret or folder to another path or mount.
import { useState } from "preact/hooks";
import { Button } from "../../parts/button.tsx";
import { Check, Field, Form } from "../../parts/field.tsx";
import { Failure, Notice } from "../../parts/notice.tsx";
import { Panel } from "../../parts/panel.tsx";
import { ProgressBar } from "../../parts/progress-bar.tsx";
import { SubmitRow } from "../../parts/submit-form.tsx";
import { type Mount, mounts } from "../../state/mounts.ts";
import { useRedirect } from "../../state/place.ts";
import { useUnsaved } from "../../state/unsaved.ts";
import { useTransfer } from "../../state/use-transfer.ts";
import { fill, t } from "../../texts/texts.ts";
import { isKv } from "./kv.ts";
import { pathOfTyped } from "./new-secret.tsx";
import { transfer } from "./transfer.ts";

interface TransferPanelProps {
  mount: Mount;
  /** A folder has a trailing slash. */
  path: string;
  onClose(): void;
}

export function TransferPanel({ mount, path, onClose }: TransferPanelProps) {
  const redirect = useRedirect();
  const [typed, setTyped] = useState(mount.path + path);
  useUnsaved(typed !== mount.path + path);
  const [withHistory, setHistory] = useState(false);
  const { progress, cancelled, isBusy, error, transfer: run, cancel } = useTransfer();
  const start = (moves: boolean): Promise<void> =>
    run(async (options) => {
      const to = pathOfTyped(typed);

      const asked = { from: mount, path, to, moves, withHistory };
      if (!(await transfer(asked, mounts.value ?? [], options))) return;
      options.signal.throwIfAborted();
      const isFolder = path === "" || path.endsWith("/");
      redirect(`secrets/${isFolder ? to.replace(/\/*$/, "/") : to}`);
    });
  const folders = (mounts.value ?? []).filter(isKv).map((one) => one.path);
  return (
    <Panel title={t.copyOrMove}>
      <Form onSubmit={() => void start(false)} isOpened>
        <Field label={t.newPath} value={typed} onValue={setTyped} options={folders} required isCode />
        {mount.version === 2 && <Check label={t.withHistory} isOn={withHistory} onChange={setHistory} />}
        {progress && <ProgressBar label={t.copyOrMove} progress={progress} onCancel={cancel} />}
        {cancelled && <Notice kind="plain">{fill(t.transferCancelled, { ...cancelled })}</Notice>}
        <Failure error={error} />
        <SubmitRow submit={t.copy} isBusy={isBusy} onCancel={isBusy ? undefined : onClose}>
          <Button disabled={isBusy} text={t.move} onClick={() => void start(true)} />
        </SubmitRow>
      </Form>
    </Panel>
  );
}
