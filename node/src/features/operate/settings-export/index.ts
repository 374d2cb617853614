/** The export of the settings that users have made. */
import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";

export const SETTINGS_EXPORT = defineFeature({
  needs: NEEDS,
  operations: { "user-setting": async () => (await import("./operations.ts")).USER_SETTING_OPERATIONS },
});
