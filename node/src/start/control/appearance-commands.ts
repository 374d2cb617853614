/** The commands of the control socket for the archive's name, logo, colour and links. */
import Type, { type Static } from "typebox";
import type { AppearanceRow, AppearanceService } from "../../archive/settings/appearance-fields.ts";
import type { AppearanceField } from "../../contract/settings/appearance.ts";

export interface AppearanceContext {
  /** Throws if no node runs. */
  readonly appearance: () => AppearanceService;
}

export const APPEARANCE_SCHEMAS = {
  "appearance-set": Type.Object({ fields: Type.Record(Type.String(), Type.String()) }),
  "appearance-show": Type.Object({}),
} as const;

export interface AppearanceResults {
  /** The fields that have changed. */
  readonly "appearance-set": readonly AppearanceField[];
  readonly "appearance-show": readonly AppearanceRow[];
}

type Commands = {
  readonly [C in keyof AppearanceResults]: (
    context: AppearanceContext,
    params: Static<(typeof APPEARANCE_SCHEMAS)[C]>,
  ) => Promise<AppearanceResults[C]>;
};

export const APPEARANCE_COMMANDS: Commands = {
  "appearance-set": ({ appearance }, { fields }) => appearance().change(fields, ""),
  "appearance-show": async ({ appearance }) => appearance().rows(),
};
