// Asks two fresh, uninitialised servers the same questions, in order.
import type { ComparedServer } from "./compared-server.ts";
import { type Difference, differenceOf } from "./differences.ts";
import type { Step } from "./step.ts";

export interface Compared {
  readonly ours: ComparedServer;
  readonly theirs: ComparedServer;
  /** `theirs` is HashiCorp's Vault. */
  readonly isVault: boolean;
}

/** @param isCompared others are asked too: later steps build on them */
export async function* differences(
  { ours, theirs, isVault }: Compared,
  steps: readonly Step[],
  isCompared: (step: Step) => boolean = () => true,
): AsyncGenerator<Difference | undefined> {
  for (const step of steps) {
    const [mine, other] = await Promise.all([ours.ask(step), theirs.ask(step)]);
    if (step.differs !== undefined || !isCompared(step)) continue;
    yield differenceOf(
      step,
      { response: mine, kept: ours.kept },
      { response: other, kept: theirs.kept },
      isVault,
    );
  }
}
