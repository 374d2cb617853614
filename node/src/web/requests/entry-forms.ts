/** What the forms for entries of the settings model have in common. */
import type { FastifyRequest } from "fastify";
import Type from "typebox";
import { EditError, SettingsError } from "../../archive/errors.ts";
import type { Entry, SettingsView } from "../../archive/settings/settings.ts";
import type { SettingKind, SettingValue } from "../../contract/settings/kinds.ts";
import { OperationError } from "../../operations/errors.ts";
import { MAX_ENTRIES } from "../../operations/setting-operations.ts";
import { HttpProblem } from "../responses/problem.ts";

/** The fields of a form as they were typed. The settings model validates them, so that the form can be shown again. */
export const TypedFields = Type.Record(Type.String(), Type.String());

/** @throws {HttpProblem} `not-found` */
export function knownEntry<K extends SettingKind>(
  settings: SettingsView,
  kind: K,
  key: string,
): Entry<SettingValue<K>> {
  const entry = settings.get(kind, key);
  if (entry === undefined) throw new HttpProblem("not-found", "there is no such entry; it may have been removed");
  return entry;
}

/** @throws {SettingsError} unless a new entry can have this key */
export function checkNewEntry(settings: SettingsView, kind: SettingKind, key: string): void {
  if (settings.get(kind, key) !== undefined) throw invalidField(kind, "", "it exists already");
  if (settings.list(kind).length >= MAX_ENTRIES) throw invalidField(kind, "", `at most ${MAX_ENTRIES} are allowed`);
}

export function invalidField(kind: SettingKind, path: string, problem: string): SettingsError {
  return new SettingsError("INVALID", { kind, path, problem });
}

/**
 * Runs a change that the settings model may refuse.
 *
 * @returns the reason, for showing the form again; `undefined` if the change was made
 * @throws the refusal itself for a program, which has no form
 */
export async function refusalOf(request: FastifyRequest, change: () => Promise<unknown>): Promise<string | undefined> {
  try {
    await change();
    return undefined;
  } catch (error) {
    const isInvalid = error instanceof OperationError && error.code === "BAD_PARAMETERS";
    if (request.formToken === "" || !(isInvalid || error instanceof SettingsError || error instanceof EditError))
      throw error;
    const isGeneral = error instanceof SettingsError && error.code === "INVALID" && error.details.path === "";
    return isGeneral ? error.details.problem : error.message;
  }
}
