/** Declares the four operations that every kind of setting has: list, show, save and remove. */

import Type, { type Static, type TObject, type TSchema } from "typebox";
import type { ChangeAction, ChangeDetails } from "../archive/edits/audit-log.ts";
import { SettingsError } from "../archive/errors.ts";
import type { Entry, Settings } from "../archive/settings/settings.ts";
import type { Accepted } from "../contract/schemas/schema-fields.ts";
import { SETTING_OWNERS, type SettingKind, type SettingValue } from "../contract/settings/kinds.ts";
import { OperationError } from "./errors.ts";
import type { Call, Operation } from "./operation.ts";
import { entryRemoved } from "./preview.ts";

/** Each entry has a task or a connection. */
export const MAX_ENTRIES = 256;

export const Named = Type.Object({ name: Type.String({ maxLength: 1_000, description: "Name of the entry" }) });
export const NoInput = Type.Object({});
export const NoResult = Type.Null({ description: "Done" });
export const OwnerSchema = Type.Enum([...SETTING_OWNERS], {
  description: "Who manages the entry. Only those of `user` can be changed through the API",
});

interface SettingNeeds {
  readonly settings: Pick<Settings, "entries" | "get" | "remove" | "checkOwner">;
}

interface NamedKind<K extends SettingKind> {
  readonly kind: K;
  /** In the singular, for summaries and errors. */
  readonly noun: string;
  /** The command that lists the entries. */
  readonly listedBy?: string;
}

interface SettingResource<Needs, K extends SettingKind, Input extends TObject, Output extends TSchema, View>
  extends NamedKind<K> {
  /** Of the list, such as `/api/v1/watches`. Its last part is the member of the response that has the entries. */
  readonly path: `/api/v1/${string}`;
  readonly input: Input;
  readonly output: Output;
  /** An entry with its status. */
  readonly view: (needs: Needs, entry: Entry<SettingValue<K>>) => View;
  readonly save: (needs: Needs, value: Static<Input>, call: Call) => Promise<unknown>;
  /** Default: only the entry is removed. */
  readonly remove?: (needs: Needs, name: string, call: Call) => Promise<unknown>;
  readonly actions: { readonly save: ChangeAction; readonly remove: ChangeAction };
  /** For the audit log. */
  readonly describe: (entry: NoInfer<View>) => Omit<ChangeDetails, "action">;
}

/** @throws {OperationError} `ENTRY_UNKNOWN` */
export function entryOf<K extends SettingKind>(
  { settings }: SettingNeeds,
  { kind, noun, listedBy }: NamedKind<K>,
  name: string,
): Entry<SettingValue<K>> {
  const entry = settings.get(kind, name);
  if (entry === undefined) throw new OperationError("ENTRY_UNKNOWN", { noun, name, listedBy });
  return entry;
}

/** For a kind whose key is its field `name`. All four need the role `administrator`. */
export function settingOperationsWith<Needs extends SettingNeeds>() {
  return <
    K extends SettingKind,
    Input extends TObject,
    Output extends TSchema,
    View extends Accepted<Static<Output>> & { readonly name: string },
  >(
    resource: SettingResource<Needs, K, Input, Output, View>,
  ) => {
    const { kind, noun, path, output, actions, describe } = resource;
    const plural = path.slice(path.lastIndexOf("/") + 1);
    const view = (needs: Needs, name: string): View => resource.view(needs, entryOf(needs, resource, name));
    const nameOf = (input: unknown): string => (input as Static<typeof Named>).name;
    const ofEntry = {
      role: "administrator",
      output,
      version: { key: "name", read: ({ settings }: Needs, input: unknown) => settings.get(kind, nameOf(input))?.value },
    } as const;

    const list: Operation<Needs, typeof NoInput, readonly View[]> = {
      summary: `All ${plural}, with their status`,
      input: NoInput,
      output: Type.Array(output),
      role: "administrator",
      run: async (needs) => needs.settings.entries(kind).map((entry) => resource.view(needs, entry)),
      audit: "read-only",
      http: { route: `GET ${path}`, list: { name: plural, keyOf: nameOf } },
    };
    const show: Operation<Needs, typeof Named, View> = {
      ...ofEntry,
      summary: `One ${noun}, with its status`,
      input: Named,
      run: async (needs, { name }) => view(needs, name),
      audit: "read-only",
      http: `GET ${path}/:name`,
    };
    const save: Operation<Needs, Input, View> = {
      ...ofEntry,
      summary: `Create or replace a ${noun}`,
      input: resource.input,
      run: async (needs, value, call) => {
        const isNew = needs.settings.get(kind, nameOf(value)) === undefined;
        if (isNew && needs.settings.entries(kind).length >= MAX_ENTRIES)
          throw new SettingsError("INVALID", { kind, path: "", problem: `at most ${MAX_ENTRIES} are allowed` });
        await resource.save(needs, value, call);
        return view(needs, nameOf(value));
      },
      audit: (_input, saved) => ({ action: actions.save, ...describe(saved) }),
      http: `PUT ${path}/:name`,
    };
    const remove: Operation<Needs, typeof Named, View> = {
      ...ofEntry,
      summary: `Remove a ${noun}`,
      description: "The result is the entry as it was.",
      input: Named,
      run: async (needs, { name }, call) => {
        const removed = view(needs, name);
        await (resource.remove?.(needs, name, call) ?? needs.settings.remove(kind, name, call.author));
        return removed;
      },
      preview: async (needs, { name }) => {
        needs.settings.checkOwner(kind, entryOf(needs, resource, name).key);
        return entryRemoved(name);
      },
      audit: (_input, removed) => ({ action: actions.remove, ...describe(removed) }),
      http: { route: `DELETE ${path}/:name`, status: 204 },
    };
    return { list, show, save, remove };
  };
}
