// A checklist for a new cluster, shown after the first login.
import type { ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";
import { send } from "../../api/client.ts";
import { logOut } from "../../api/session.ts";
import { ActionButton } from "../../parts/action-button.tsx";
import { Button } from "../../parts/button.tsx";
import { confirmed, withNames } from "../../parts/confirm.tsx";
import { Field } from "../../parts/field.tsx";
import { Icon } from "../../parts/icon.tsx";
import { Link } from "../../parts/link.tsx";
import { May, useMay } from "../../parts/may.tsx";
import { SubmitForm } from "../../parts/submit-form.tsx";
import { useStore } from "../../state/store.ts";
import { useUnsaved } from "../../state/unsaved.ts";
import { useLoaded } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import { SCHEDULES_PAGE } from "../cluster/snapshots.tsx";
import { nodeState } from "./node-state.ts";
import { ADMINISTRATOR_POLICY, createAdministrator, isOwnLogin, stepsDone } from "./steps-done.ts";

/** Stores the ID of the cluster whose list was closed, since a new cluster can have the same address. */
const CLOSED = "coffer-first-steps";

export function FirstSteps() {
  const id = useStore(nodeState)?.clusterId ?? "";
  const [closed, setClosed] = useState(() => window.localStorage.getItem(CLOSED));
  if (closed === id) return null;
  const close = (): void => {
    window.localStorage.setItem(CLOSED, id);
    setClosed(id);
  };
  return (
    <May to={["write", "sudo"]} at="sys/audit/">
      <Steps onClose={close} />
    </May>
  );
}

function Steps({ onClose }: { onClose(): void }) {
  const { value, reload } = useLoaded(stepsDone, []);
  // Operators may save snapshots without a schedule, so that step alone does not mark a new cluster.
  const isNew = useMemo(
    () => value && (!value.hasLogin || !value.isAudited || value.rootTokens.length > 0),
    [value === undefined],
  );
  // Users without permission to check these steps are not responsible for them.
  if (!value) return null;
  const { hasLogin, isAudited, hasSnapshot, rootTokens } = value;
  const hasNoRoot = rootTokens.length === 0;
  const steps = [hasLogin, isAudited, hasSnapshot, hasNoRoot];
  const done = steps.filter(Boolean).length;
  return (
    <details class="panel first-steps" open={isNew === true}>
      <summary>
        {t.firstSteps} <span class="muted">{fill(t.doneOf, { done, all: steps.length })}</span>
      </summary>
      <ol class="steps">
        <Step isDone={hasLogin} title={t.stepLogin} hint={t.stepLoginHint}>
          <OwnLogin onDone={reload} />
        </Step>
        <Step isDone={isAudited} title={t.stepAudit} hint={t.stepAuditHint}>
          <Way to="cluster/audit/" text={t.newAudit} />
        </Step>
        <Step isDone={hasSnapshot} title={t.stepSnapshot} hint={t.stepSnapshotHint}>
          <Way to={SCHEDULES_PAGE} text={t.snapshotSchedules} />
        </Step>
        <Step isDone={hasNoRoot} title={t.stepRoot} hint={hasLogin ? t.stepRootHint : t.stepRootLater}>
          {hasLogin && <RevokeRoot accessors={rootTokens} onDone={reload} />}
        </Step>
      </ol>
      <Button class="small" text={done === steps.length ? t.close : t.hideSteps} onClick={onClose} />
    </details>
  );
}

function Way({ to, text }: { to: string; text: string }) {
  return (
    <div class="row">
      <Link to={to} class="button">
        {text}
      </Link>
    </div>
  );
}

interface StepProps {
  isDone: boolean;
  title: string;
  hint: string;
  /** Instructions for the step. */
  children: ComponentChildren;
}

function Step({ isDone, title, hint, children }: StepProps) {
  return (
    <li class={isDone ? "done" : ""}>
      <span class="tick">{isDone && <Icon name="check" />}</span>
      <div class="form">
        <p>
          <strong>{title}</strong> {isDone && <span class="unseen">{t.isDone}</span>}
        </p>
        {!isDone && <p class="muted">{hint}</p>}
        {!isDone && children}
      </div>
    </li>
  );
}

function OwnLogin({ onDone }: { onDone(): void }) {
  const [name, setName] = useState("");
  const [password, setPassword] = useState("");
  useUnsaved(name + password !== "");
  const create = (): Promise<void> => createAdministrator(name.trim(), password).then(onDone);
  return (
    <SubmitForm submit={t.stepLoginMake} onSubmit={create}>
      <div class="pair">
        <Field
          label={t.username}
          apiName="username"
          value={name}
          onValue={setName}
          autoComplete="username"
          required
        />
        <Field
          label={t.password}
          apiName="password"
          type="password"
          value={password}
          onValue={setPassword}
          autoComplete="new-password"
          required
        />
      </div>
    </SubmitForm>
  );
}

function RevokeRoot({ accessors, onDone }: { accessors: readonly string[]; onDone(): void }) {
  const mayAdminister = useMay(["write"], ADMINISTRATOR_POLICY);
  if (mayAdminister === undefined) return null;
  if (!isOwnLogin() || !mayAdminister)
    return (
      <>
        <p>{t.stepRootLogin}</p>
        <ActionButton text={t.stepRootSwitch} act={() => logOut(false)} />
      </>
    );
  const revoke = async (): Promise<void> => {
    if (!(await confirmed(withNames(t.revokeRootQuestion, accessors), t.revoke))) return;
    for (const accessor of accessors)
      await send({ method: "POST", path: "auth/token/revoke-accessor", body: { accessor } });
    onDone();
  };
  return <ActionButton class="danger" text={t.stepRootRevoke} act={revoke} />;
}
