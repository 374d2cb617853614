/** The operations on watches. */

import { isDeepStrictEqual } from "node:util";
import Type from "typebox";
import { SettingsError } from "../../../archive/errors.ts";
import { WatchSchema } from "../../../contract/settings/watches.ts";
import { operationsWith } from "../../../operations/operation.ts";
import { Named, OwnerSchema, settingOperationsWith } from "../../../operations/setting-operations.ts";
import type { FeatureNeeds } from "./needs.ts";
import { WatchStatusSchema } from "./service.ts";

const operation = operationsWith<FeatureNeeds>();

const WatchViewSchema = Type.Object({ ...WatchSchema.properties, owner: OwnerSchema, ...WatchStatusSchema.properties });

const { list, show, save, remove } = settingOperationsWith<FeatureNeeds>()({
  kind: "watches",
  noun: "watch",
  listedBy: "watch list",
  path: "/api/v1/watches",
  input: WatchSchema,
  output: WatchViewSchema,
  view: ({ staffWatches }, { value, owner }) => ({ ...value, owner, ...staffWatches.statusOf(value) }),
  save: ({ staffWatches }, watch, { author }) => staffWatches.save(watch, author),
  actions: { save: "save-watch", remove: "remove-watch" },
  describe: ({ name, url, query }) => ({ subject: `${name}: ${url ?? query}` }),
});

export const WATCH_OPERATIONS = {
  "watch-list": list,
  "watch-show": show,
  "watch-save": save,
  "watch-remove": remove,
  "watch-add": operation({
    summary: "Create a watch, and check it for the first time",
    description: "Fails if another watch has the name.",
    input: WatchSchema,
    output: WatchViewSchema,
    run: async (needs, watch, call) => {
      const { value = watch } = needs.settings.get("watches", watch.name) ?? {};
      if (!isDeepStrictEqual(value, watch))
        throw new SettingsError("INVALID", { kind: "watches", path: "", problem: "it exists already" });
      await save.run(needs, watch, call);
      // What a script uploads next is then new. If other watches take too long, this one is checked after them.
      await needs.staffWatches.check(watch.name, call.signal).catch(() => undefined);
      return show.run(needs, watch, call);
    },
    audit: save.audit,
  }),
  "watch-check": operation.readOnly({
    summary: "Check a watch now, and send what its pause allows",
    input: Named,
    output: WatchViewSchema,
    timeoutMs: 10 * 60_000,
    run: async (needs, watch, call) => {
      await needs.staffWatches.check(watch.name, call.signal);
      return show.run(needs, watch, call);
    },
    http: "POST /api/v1/watches/:name/check",
  }),
};
