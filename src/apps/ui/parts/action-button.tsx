// A button in a separate row, with its error below.
import type { ComponentProps } from "preact";
import { useAction } from "../state/use-loaded.ts";
import { Button } from "./button.tsx";
import { Failure } from "./notice.tsx";

interface ActionButtonProps extends Omit<ComponentProps<typeof Button>, "disabled" | "onClick"> {
  act(): Promise<unknown>;
}

export function ActionButton({ act, children, ...button }: ActionButtonProps) {
  const { isBusy, error, run } = useAction();
  return (
    <>
      <div class="row">
        <Button {...button} disabled={isBusy} onClick={() => void run(act)} />
        {children}
      </div>
      <Failure error={error} />
    </>
  );
}
