/** Turns the errors of the editors of peers and policies into what a form shows. */
import { SettingsError } from "../../../archive/errors.ts";
import { PeerSettingsError } from "../../../federation/settings/errors.ts";
import { OperationError } from "../../../operations/errors.ts";
import type { Refusal } from "./forms.ts";

/** @returns `undefined` if the change was made */
export async function refusalOf(change: () => Promise<unknown>): Promise<Refusal | undefined> {
  try {
    await change();
    return undefined;
  } catch (error) {
    return refusalFor(error);
  }
}

/** @throws the error itself, if it is of another kind */
export function refusalFor(error: unknown): Refusal {
  if (error instanceof PeerSettingsError)
    return error.code === "BAD_FIELD" ? { kind: "invalid", ...error.details } : { kind: error.code };
  if (error instanceof OperationError && error.code === "BAD_PARAMETERS")
    return invalid(error.details.field, error.details.problem);
  if (!(error instanceof SettingsError)) throw error;
  return error.code === "INVALID" ? invalid(error.details.path, error.details.problem) : { kind: "DOCUMENTS_MANAGED" };
}

function invalid(pointer: string, problem: string): Refusal {
  return { kind: "invalid", field: pointer.split("/")[1] ?? "", problem };
}
