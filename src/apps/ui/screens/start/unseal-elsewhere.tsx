import { commandLine } from "#lib/base/shell-word.ts";
import { CopyButton } from "../../parts/copy.tsx";
import { fill, t } from "../../texts/texts.ts";

/** How to unseal a node that this browser cannot reach. @param address empty if none leads only to it */
export function UnsealElsewhere({ name, address }: { name: string; address: string }) {
  const command = commandLine("vault operator unseal", address === "" ? {} : { address });
  return (
    <div class="form">
      <p>{fill(t.unsealElsewhere, { name })}</p>
      <div class="command">
        <code>{command}</code>
        <CopyButton text={command} label={name} />
      </div>
    </div>
  );
}
