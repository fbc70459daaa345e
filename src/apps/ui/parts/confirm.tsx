// Asks for confirmation of actions that cannot be undone.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { Store, useStore } from "../state/store.ts";
import { fill, numberText, t } from "../texts/texts.ts";
import { Button } from "./button.tsx";
import { Field, Form } from "./field.tsx";

/** Longer than a double click takes. */
const SECOND_CLICK_MS = 600;

interface Question {
  readonly text: string;
  /** Label of the button that confirms. */
  readonly action: string;
  /** Text that the user must type, for actions with severe consequences. */
  readonly name: string;
  respond(isMeant: boolean): void;
}

const question = new Store<Question | undefined>(undefined);

/** @param name text that the user must type, for actions with severe consequences */
export function confirmed(text: string, action: string, name = ""): Promise<boolean> {
  return new Promise((resolve) => {
    question.set({
      text,
      action,
      name,
      respond(isMeant) {
        ignoreSecondClick();
        question.set(undefined);
        resolve(isMeant);
      },
    });
  });
}

const MAX_NAMED = 10;

/** A question about several objects, followed by their names. */
export function withNames(text: string, names: readonly string[]): string {
  const count = names.length - MAX_NAMED;
  const others = count > 0 ? [fill(t.moreOfThem, { count: numberText(count) })] : [];
  return [text, "", ...names.slice(0, MAX_NAMED), ...others].join("\n");
}

/** @returns the `ref` of a dialog */
export function useDialog(isOpen: boolean) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    if (isOpen) dialog.current?.showModal();
    else dialog.current?.close();
  }, [isOpen]);
  return dialog;
}

/** Rendered only once. Locking cancels an open question; a later one waits for the login. */
export function Confirmation({ isLocked = false }: { isLocked?: boolean }) {
  const asked = useStore(question);
  return (
    <dialog
      ref={useDialog(asked !== undefined && !isLocked)}
      aria-labelledby="question"
      onClose={(event) => {
        // Browsers report a close with a delay, when the next dialog may already be open.
        if (!event.currentTarget.open) question.value?.respond(false);
      }}
    >
      {asked && <Asked question={asked} />}
    </dialog>
  );
}

/** Ignores the second half of a double click, which would hit the content below the closed dialog. */
function ignoreSecondClick(): void {
  const drop = (event: MouseEvent): void => {
    if (event.detail < 2) return;
    event.preventDefault();
    event.stopPropagation();
  };
  document.addEventListener("click", drop, true);
  setTimeout(() => document.removeEventListener("click", drop, true), SECOND_CLICK_MS);
}

function Asked({ question: { text, action, name, respond } }: { question: Question }) {
  const [typed, setTyped] = useState("");
  return (
    <Form onSubmit={() => typed === name && respond(name !== "")}>
      <p id="question">{text}</p>
      {name !== "" && (
        <Field label={fill(t.typeName, { name })} value={typed} onValue={setTyped} autoFocus isCode />
      )}
      <div class="row">
        <Button class="danger" disabled={typed !== name} text={action} onClick={() => respond(true)} />
        <Button autofocus={name === ""} text={t.cancel} onClick={() => respond(false)} />
      </div>
    </Form>
  );
}
