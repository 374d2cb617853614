/** Stores what this archive keeps for the members of its groups, and declares the mirrors that follow from it. */
import Type, { type Static } from "typebox";
import type { ArchiveServices } from "../../../archive/archive.ts";
import { type CachedEdits, internalEdit, type NewEdit } from "../../../archive/edits/edits.ts";
import type { MirrorShow } from "../../../contract/settings/collections.ts";
import type { GroupSetting } from "../../../contract/settings/groups.ts";
import type { MirrorSetting } from "../../../contract/settings/mirrors.ts";
import { lazyValidator } from "../../../platform/lazy-validator.ts";
import { keptRules } from "./binding.ts";

const PlacedCopySchema = Type.Object({
  /** The local name of the group. */
  group: Type.String(),
  owner: Type.String(),
  collection: Type.String(),
  /**
   * Only the first two have a mirror entry. `refused`: an administrator has removed the mirror. `replaced`: this
   * archive leaves, and the files are verified elsewhere.
   */
  role: Type.Enum(["standby", "holder", "released", "refused", "replaced"]),
  /** When it got this role, epoch milliseconds. */
  sinceMs: Type.Integer(),
  quota: Type.Integer({ minimum: 0 }),
  /** The holders, substitutes and former holders that this archive has approved. No others can be custodians here. */
  approved: Type.Array(Type.String()),
  isDivided: Type.Optional(Type.Boolean()),
  /** The other substitutes that have become holders while the owner is lost. */
  steppedIn: Type.Optional(Type.Array(Type.String())),
  /** The other holders of a divided collection that have no room for their part. */
  full: Type.Optional(Type.Array(Type.String())),
  /** It is a substitute that became a holder while the owner was lost. */
  hasSteppedIn: Type.Optional(Type.Boolean()),
  /** It is a substitute that still has files from its time as a holder. Readers have links to them. */
  wasHolder: Type.Optional(Type.Boolean()),
  /** The new owner by its own report, until this archive consents to following it. */
  newOwner: Type.Optional(Type.Object({ owner: Type.String(), collection: Type.String() })),
  /** This archive has handed the collection over. It stays on its site. */
  wasOwn: Type.Optional(Type.Boolean()),
  /** By their ids: since when changes have been waiting that the group's entry accepts after a delay. */
  delayed: Type.Optional(Type.Record(Type.String(), Type.Integer())),
});
export type PlacedCopy = Readonly<Static<typeof PlacedCopySchema>>;

const GROUP_COPY = "group-copy";
const isCopy = lazyValidator(PlacedCopySchema);

export const placedEdit = (name: string, copy: PlacedCopy | null): NewEdit => internalEdit(GROUP_COPY, name, copy);

/** For a collection that this archive has signed over. */
export const formerOwnEdit = (name: string, to: Pick<PlacedCopy, "owner" | "collection">, group: string): NewEdit =>
  placedEdit(name, { ...to, group, sinceMs: Date.now(), quota: 0, approved: [], role: "holder", wasOwn: true });

export class PlacedMirrors {
  readonly #services: Pick<ArchiveServices, "settings" | "edits" | "mirrorStates">;
  readonly #stored: CachedEdits;
  #copies: ReadonlyMap<string, PlacedCopy> = new Map();

  /** @param services - of an archive that has not started */
  constructor(services: Pick<ArchiveServices, "settings" | "edits" | "mirrorStates">) {
    this.#services = services;
    this.#stored = services.edits.cached(GROUP_COPY);
    this.#stored.onChange(() => {
      this.#copies = new Map(this.#stored.all().flatMap(({ key, value }) => (isCopy(value) ? [[key, value]] : [])));
      this.#declare();
    });
    services.settings.onChange("groups", () => this.#declare());
    services.mirrorStates.onChange(() => this.#copies.size > 0 && this.#declare());
  }

  /** By the name of the mirror. */
  get all(): ReadonlyMap<string, PlacedCopy> {
    return this.#copies;
  }

  /** For a copy that has no entry any more: how its group shows the collections that it keeps. */
  showOf(name: string): MirrorShow | undefined {
    const copy = this.#copies.get(name);
    const setting = copy && this.#services.settings.get("groups", copy.group)?.value;
    return setting && ["released", "replaced"].includes(copy.role) ? showOf(copy, setting) : undefined;
  }

  onChange(listener: (names: readonly string[]) => void): void {
    this.#stored.onChange((changed) => listener(changed.map(({ key }) => key)));
  }

  /** @param changes - `null` removes a copy @throws {StorageError} */
  async save(changes: readonly (readonly [name: string, copy: PlacedCopy | null])[]): Promise<void> {
    if (changes.length === 0) return;
    await this.#services.edits.write(...changes.map(([name, copy]) => placedEdit(name, copy)));
  }

  /** The owner then finds another holder. @throws {StorageError} */
  async refuse(name: string): Promise<void> {
    const copy = this.#copies.get(name);
    if (copy?.role === "holder" || copy?.role === "standby") await this.save([[name, { ...copy, role: "refused" }]]);
  }

  #declare(): void {
    const { settings, mirrorStates } = this.#services;
    const mirrors = [...this.#copies].flatMap(([name, copy]): MirrorSetting[] => {
      const { group, owner: peer, collection, role, quota, isDivided } = copy;
      const setting = settings.get("groups", group)?.value;
      const state = mirrorStates.all.get(name);
      if (setting === undefined || (role !== "holder" && role !== "standby") || state?.transition?.type === "adopted")
        return [];
      const { opening = false } = setting.consent ?? {};
      return [
        {
          ...{ name, peer, collection, quota, ...keptRules(state) },
          ...(isDivided === true && { divided: true }),
          // The owner decides whether a collection is divided, so the group's setting cannot be refused for it.
          ...(setting.fullText === false && isDivided !== true && { fullText: false }),
          ...(opening && { consent: { opening } }),
          ...(role === "standby" && { suspend: true }),
          placed: { group, show: showOf(copy, setting), isStandby: role === "standby" },
        },
      ];
    });
    settings.declare("group", { mirrors });
  }
}

function showOf({ role, wasOwn, wasHolder }: PlacedCopy, { show = "Unlisted" }: GroupSetting): MirrorShow {
  if (role === "standby" && wasHolder !== true) return "Hidden";
  return wasOwn === true ? "Listed" : show;
}
