/**
 * Keeps a source or crawl that names no collection in the one that it got first. The default is the first of a list, and
 * tools reorder lists, which would send private files to a public collection.
 */
import { membersOf } from "../../contract/settings/accept-entries.ts";
import { PINNED_KINDS, type Pinnable, type PinnedKind, pinOf } from "../../contract/settings/pins.ts";
import { type CachedEdits, type EditService, internalEdit, type NewEdit } from "../edits/edits.ts";
import type { Entry, Settings } from "../settings/settings.ts";

const PIN = "collection-pin";

interface Choice {
  /** For messages. */
  readonly subject: string;
  readonly pin: string;
  readonly collection: string;
  readonly isDefault: boolean;
}

export class CollectionPins {
  readonly #settings: Settings;
  readonly #stored: CachedEdits;
  readonly #choices = new Map<string, readonly Choice[]>();

  /** @param changed - called when `unsaved` may have changed */
  constructor(settings: Settings, edits: Pick<EditService, "cached">, changed: () => void) {
    this.#settings = settings;
    this.#stored = edits.cached(PIN);
    for (const kind of PINNED_KINDS) {
      const refresh = settings.derive(kind, (entries) => {
        const declared = entries.filter(({ owner }) => owner !== "user");
        this.#choices.set(
          kind,
          declared.map(({ value }) => this.#choiceOf(kind, value)),
        );
        changed();
        return entries.map((entry) => this.#pinned(kind, entry));
      });
      this.#stored.onChange(refresh);
    }
  }

  /** A collection that an entry names later replaces its pin, so that removing the name again moves nothing. */
  unsaved(): readonly NewEdit[] {
    return [...this.#choices.values()].flat().flatMap(({ pin, collection, isDefault }) => {
      const stored = this.#collectionOf(pin);
      const isDue = stored === undefined ? isDefault : stored !== collection;
      return isDue ? internalEdit(PIN, pin, { collection }) : [];
    });
  }

  /** The entries whose collection is not the one that the present order suggests. */
  notes(): readonly string[] {
    const [first] = this.#settings.list("collections");
    return [...this.#choices.values()].flat().flatMap(({ subject, collection, isDefault }) => {
      if (!isDefault || collection === first?.name) return [];
      const effect =
        this.#settings.get("collections", collection) === undefined
          ? `waits for the collection ${collection}, which no longer exists`
          : `stays in the collection ${collection}, which is no longer the first one`;
      return `${subject} ${effect}: name its collection in the configuration`;
    });
  }

  #pinned<V extends Pinnable>(kind: PinnedKind, entry: Entry<V>): Entry<V> {
    if (entry.value.pin === undefined) return entry;
    // With a further member, the entry would count as changed after an upgrade, and a finished crawl would run again.
    const { pin: _pin, ...value } = entry.value;
    const { collection } = entry.owner === "user" ? value : this.#choiceOf(kind, entry.value);
    return { ...entry, value: { ...value, collection } as V };
  }

  #choiceOf(kind: PinnedKind, { name, collection, pin }: Pinnable): Choice {
    const subject = `${name} in ${kind}`;
    if (typeof pin !== "string") return { subject, pin: pinOf(kind, name), collection, isDefault: false };
    return { subject, pin, collection: this.#collectionOf(pin) ?? collection, isDefault: true };
  }

  #collectionOf(pin: string): string | undefined {
    const { collection } = membersOf(this.#stored.get(pin)?.value);
    return typeof collection === "string" ? collection : undefined;
  }
}
