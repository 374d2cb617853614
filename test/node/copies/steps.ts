/** What the administrators of a source and of its holders do. */
import type { OperationInput, OperationName, OperationResult } from "../../../node/src/features/operations.ts";
import type { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

type Decision = OperationResult<"decision-list">["decisions"][number];

const YEAR_SECONDS = 365 * 86_400;

/** Creates or replaces a policy, and starts a run. No run starts by its schedule within a test. */
export async function savePolicy(
  { place }: MirrorArchive,
  name: string,
  fields: Partial<OperationInput<"policy-save">>,
): Promise<void> {
  await place.ask("policy-save", { name, intervalSeconds: YEAR_SECONDS, request: String(Date.now()), ...fields });
}

export async function decisionsOf({ place }: MirrorArchive, kind: string): Promise<readonly Decision[]> {
  const { decisions, failures } = await place.ask("decision-list", {});
  if (failures.length > 0) throw new Error(`the list of decisions is incomplete: ${JSON.stringify(failures)}`);
  return decisions.filter((decision) => decision.kind === kind);
}

export async function choose({ place }: MirrorArchive, decision: Decision | undefined, name: string): Promise<void> {
  const choice = decision?.choices.find((one) => one.name === name);
  if (choice === undefined) throw new Error(`there is no choice "${name}" in ${JSON.stringify(decision)}`);
  await place.ask(choice.operation as OperationName, choice.input as never);
}

/** What the source's record of a takedown says about a holder, if it lists it. */
export async function holderState(
  { place }: MirrorArchive,
  takedown: OperationInput<"takedown-record">,
  holder: MirrorArchive,
): Promise<string | undefined> {
  const { holders } = await place.ask("takedown-record", takedown);
  return holders.find(({ nodeId }) => nodeId === holder.id)?.state;
}
