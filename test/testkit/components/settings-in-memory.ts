/** The settings model without an archive. The entries of users last as long as the object. */
import { Edits } from "../../../node/src/archive/edits/edits.ts";
import { Settings } from "../../../node/src/archive/settings/settings.ts";

export function editsInMemory(): Edits {
  return new Edits({
    store: async () => undefined,
    get: async () => undefined,
    list: async () => [],
    isReplica: false,
    now: () => new Date(),
  });
}

export function settingsInMemory(): Settings {
  return new Settings({
    edits: editsInMemory(),
    failed: (error) => {
      throw error;
    },
  });
}
