/** What users have set in the browser, by command or through the API, as the operation `settings-list` returns it. */
import Type from "typebox";
import type { CollectionDescription } from "../collections/collection-settings.ts";
import { stateOf, text, type ValueOf } from "../schemas/schema-fields.ts";
import type { SettingKind, SettingValue } from "../settings/kinds.ts";

export const UserSettingSchema = Type.Object({
  kind: text("A kind of entries, such as `collections`, or `descriptions`, `images`, `blocks`, `peerNames` or `self`"),
  key: text("Identifies it within its kind"),
  value: Type.Optional(Type.Unknown({ description: "An entry is written as in the configuration file" })),
  state: Type.Optional(
    stateOf({
      invalid: "this release cannot read it, so it has no value",
      secret: "it has a password or a URL with a query, so its value is left out",
      ineffective: "it is stored, but does not apply",
      changing: "a collection that changes its owner, or a group of which the archive is not or no longer a member",
      tightened: "a collection that is stricter than its settings say; the value has the rules that apply",
      paused: "a crawl that is paused",
    }),
  ),
});

export interface UserValues extends Entries {
  /** By collection. */
  readonly descriptions: CollectionDescription;
  readonly images: true;
  /** By node id. */
  readonly blocks: true;
  readonly peerNames: string;
  /** How the archive describes itself to peers. The keys are `name` and `region`. */
  readonly self: string;
}
type Entries = { readonly [K in SettingKind]: SettingValue<K> };

export interface UserSetting<K extends keyof UserValues = keyof UserValues> {
  readonly kind: K;
  readonly key: string;
  readonly value?: UserValues[K] | undefined;
  readonly state?: ValueOf<typeof UserSettingSchema>["state"];
}
