/** The commands about watches. */
import Type, { type Static } from "typebox";
import { SettingsError } from "../../archive/errors.ts";
import type { Settings } from "../../archive/settings/settings.ts";
import type { SettingOwner } from "../../contract/settings/kinds.ts";
import { MAX_WATCHES, type WatchEntry, WatchSchema } from "../../contract/settings/watches.ts";
import type { Watches, WatchStatus } from "../../web/features/watches/service.ts";
import { ControlError } from "./errors.ts";

export interface WatchContext {
  /** @throws {Error} for a stopped node */
  readonly watches: () => {
    readonly service: Watches;
    readonly settings: Pick<Settings, "entries" | "get" | "remove">;
  };
}

export type WatchRow = WatchEntry & WatchStatus & { readonly owner: SettingOwner };

const Named = Type.Object({ name: Type.String({ maxLength: 1_000 }) });

export const WATCH_SCHEMAS = {
  "watch-add": WatchSchema,
  "watch-list": Type.Object({}),
  "watch-check": Named,
  "watch-remove": Named,
} as const;

export interface WatchResults {
  readonly "watch-add": WatchRow;
  readonly "watch-list": readonly WatchRow[];
  readonly "watch-check": WatchRow;
  readonly "watch-remove": null;
}

type Run<C extends keyof WatchResults> = (
  context: WatchContext,
  params: Static<(typeof WATCH_SCHEMAS)[C]>,
  signal: AbortSignal,
) => Promise<WatchResults[C]>;

export const WATCH_COMMANDS: { readonly [C in keyof WatchResults]: Run<C> } = {
  "watch-add": async (context, watch, signal) => {
    const { service, settings } = context.watches();
    const refusal = (problem: string) => new SettingsError("INVALID", { kind: "watches", path: "", problem });
    if (settings.get("watches", watch.name) !== undefined) throw refusal("it exists already");
    if (settings.entries("watches").length >= MAX_WATCHES) throw refusal(`at most ${MAX_WATCHES} are allowed`);
    await service.save(watch, "");
    // What a script uploads next is then new. If other watches take too long, this one is checked after them.
    await service.check(watch.name, signal).catch(() => undefined);
    return known(context, watch.name);
  },
  "watch-list": async (context) => rowsOf(context),
  "watch-check": async (context, { name }, signal) => {
    await context.watches().service.check(name, signal);
    return known(context, name);
  },
  "watch-remove": async (context, { name }) => {
    await context.watches().settings.remove("watches", known(context, name).name, "");
    return null;
  },
};

function rowsOf({ watches }: WatchContext): readonly WatchRow[] {
  const { service, settings } = watches();
  return settings.entries("watches").map(({ value, owner }) => ({ ...value, owner, ...service.statusOf(value) }));
}

function known(context: WatchContext, name: string): WatchRow {
  const found = rowsOf(context).find((watch) => watch.name === name);
  if (found !== undefined) return found;
  throw new ControlError("REFUSED", { message: `there is no watch "${name}"; see archive-node watch list` });
}
