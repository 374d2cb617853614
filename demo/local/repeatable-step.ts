/** Runs a step of `npm start`, and tells its user where it failed and how to go on. */
import { messageOf } from "../../node/src/contract/coded-error.ts";
import { PlainError, step } from "../../tools/scripts/steps.mjs";

const ADVICE = "A busy machine can cause this. The archives keep their data: run the same command again to continue.";

/** @param work - what it returns is printed after the name. @throws {PlainError} */
export async function repeatableStep(name: string, work: Parameters<typeof step>[1]): Promise<void> {
  await step(name, work).catch((error: unknown) => {
    throw new PlainError(`npm start stopped at the step "${name}".\n${messageOf(error)}\n${ADVICE}`);
  });
}
