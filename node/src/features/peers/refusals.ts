/** Turns the errors of the editors of peers and policies into what a form shows. */
import { SettingsError } from "../../archive/errors.ts";
import { PeerSettingsError } from "../../federation/settings/errors.ts";
import type { Refusal } from "./forms.ts";

/** @returns `undefined` if the change was made */
export async function refusalOf(change: () => Promise<void>): Promise<Refusal | undefined> {
  try {
    await change();
    return undefined;
  } catch (error) {
    if (error instanceof PeerSettingsError)
      return error.code === "BAD_FIELD" ? { kind: "invalid", ...error.details } : { kind: error.code };
    if (!(error instanceof SettingsError)) throw error;
    if (error.code !== "INVALID") return { kind: "DOCUMENTS_MANAGED" };
    return { kind: "invalid", field: error.details.path.split("/")[1] ?? "", problem: error.details.problem };
  }
}
