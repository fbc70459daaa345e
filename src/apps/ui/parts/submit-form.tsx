import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { useUnsaved } from "../state/unsaved.ts";
import { useAction } from "../state/use-loaded.ts";
import { t } from "../texts/texts.ts";
import { Button } from "./button.tsx";
import { Form } from "./field.tsx";
import { Failure } from "./notice.tsx";

interface SubmitFormProps {
  submit: string;
  onSubmit(): Promise<void>;
  onCancel?: (() => void) | undefined;
  children: ComponentChildren;
  /** A form that is opened and closed with a button. */
  isOpened?: boolean;
}

export function SubmitForm({ submit, onSubmit, onCancel, children, isOpened = false }: SubmitFormProps) {
  const { isBusy, error, run } = useAction();
  const [isTyped, setTyped] = useState(false);
  // A successful action may leave the screen itself, which needs no question.
  useUnsaved(isOpened && isTyped && !isBusy);
  const send = (): Promise<void> => run(() => onSubmit().then(() => setTyped(false)));
  return (
    <Form onSubmit={() => void send()} onTyped={() => setTyped(true)} isOpened={isOpened}>
      {children}
      <Failure error={error} />
      <SubmitRow submit={submit} isBusy={isBusy} onCancel={onCancel} />
    </Form>
  );
}

interface SubmitRowProps {
  submit: string;
  isBusy: boolean;
  /** Without it, the form cannot be canceled. */
  onCancel?: (() => void) | undefined;
  children?: ComponentChildren;
}

export function SubmitRow({ submit, isBusy, onCancel, children }: SubmitRowProps) {
  return (
    <div class="row">
      <Button type="submit" class="primary" disabled={isBusy} text={submit} />
      {children}
      {onCancel && <Button text={t.cancel} onClick={onCancel} />}
    </div>
  );
}
