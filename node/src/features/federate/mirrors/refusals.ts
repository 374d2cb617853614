/** Turns the errors of changes to mirrors into what a form shows. */

import type { MirrorSetting } from "../../../contract/settings/mirrors.ts";
import { MirrorError } from "../../../federation/mirrors/follow/errors.ts";
import { type MirrorFields, withMirrorFields } from "../../../model/input/mirror-fields.ts";
import { refusalOf } from "../peers/refusals.ts";
import type { MirrorRefusal } from "./forms.ts";

/** @returns `undefined` if the change was made */
export async function mirrorRefusalOf(change: () => Promise<unknown>): Promise<MirrorRefusal | undefined> {
  try {
    return await refusalOf(change);
  } catch (error) {
    if (error instanceof MirrorError) return error;
    throw error;
  }
}

/** Saves the mirror with the typed fields. @returns `undefined` if it is saved */
export async function saveTyped(
  mirror: MirrorSetting,
  fields: MirrorFields,
  save: (setting: MirrorSetting) => Promise<unknown>,
): Promise<MirrorRefusal | undefined> {
  const setting = withMirrorFields(mirror, fields);
  return "name" in setting ? mirrorRefusalOf(() => save(setting)) : { kind: "invalid", ...setting };
}
