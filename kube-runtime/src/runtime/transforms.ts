/** Reduces the memory that an object takes in a cache: removes unused fields, and shares values between objects. */
import type { KubeObject } from "../client/objects.ts";

/** Transforms an object before it is cached. Must not modify its argument. */
export type Transform = <T extends KubeObject>(object: T) => T;

const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

/** Drops `managedFields` and kubectl's copy of the object; everything else stays as the server sent it. */
export function withoutUnusedFields<T extends KubeObject>(object: T): T {
  const { managedFields: _dropped, ...metadata } = object.metadata;
  if (metadata.annotations?.[LAST_APPLIED] === undefined) return { ...object, metadata };
  const { [LAST_APPLIED]: _copy, ...annotations } = metadata.annotations;
  return { ...object, metadata: { ...metadata, annotations } };
}

/**
 * Interns the strings, lists and objects inside Kubernetes objects. Objects of one kind repeat most of their spec and
 * conditions, and the children of one owner repeat its labels and owner reference.
 *
 * Eviction costs only memory: an evicted value is stored a second time.
 */
export class SharedParts {
  readonly #ofKind: InternTable;
  /** A separate table, because the children of one owner are listed far apart, kind by kind. */
  readonly #ofOwner: InternTable;

  /** @param owners - for how many owners the labels and references should be remembered */
  constructor(owners: number) {
    this.#ofKind = new InternTable(owners);
    this.#ofOwner = new InternTable(SLOTS_PER_OWNER * owners);
  }

  /** Returns an equal object that consists of shared, frozen values. */
  readonly transform: Transform = <T extends KubeObject>(object: T): T => {
    const metadata = mapValues(object.metadata, (value, name) => {
      if (name === "uid" || name === "resourceVersion") return value;
      return (name === "labels" || name === "ownerReferences" ? this.#ofOwner : this.#ofKind).intern(value);
    });
    return mapValues(object, (value, name) => (name === "metadata" ? metadata : this.#ofKind.intern(value)));
  };
}

/** An owner has about six values of its own; the rest keeps collisions rare. */
const SLOTS_PER_OWNER = 32;

/** FNV-1a, 32 bits. */
const FNV_OFFSET = 0x811c9dc5;
const FNV_PRIME = 0x01000193;

/** A direct-mapped cache of JSON values: each slot holds the last value with that hash, so no keys are stored. */
class InternTable {
  readonly #slots: unknown[];
  /** Hash of the value that `intern` returned last. */
  #hash = 0;

  constructor(size: number) {
    this.#slots = new Array<unknown>(size).fill(undefined);
  }

  intern(value: unknown): unknown {
    if (typeof value !== "object" || value === null) {
      this.#hash = hashOf(String(value));
      return typeof value === "string" ? this.#share(value) : value;
    }
    let hash = FNV_OFFSET;
    const internMember = (member: unknown, name: string | number) => {
      const shared = this.intern(member);
      hash = Math.imul(hash ^ this.#hash ^ (typeof name === "string" ? hashOf(name) : name), FNV_PRIME);
      hash ^= hash >>> 15;
      return shared;
    };
    const copy = Array.isArray(value) ? value.map(internMember) : mapValues(value, internMember);
    this.#hash = hash;
    return this.#share(copy);
  }

  #share(value: string | object): unknown {
    const slot = (this.#hash >>> 0) % this.#slots.length;
    const known = this.#slots[slot];
    if (known === value || hasSameMembers(known, value)) return known;
    this.#slots[slot] = Object.freeze(value);
    return value;
  }
}

function hashOf(text: string): number {
  let hash = FNV_OFFSET;
  for (let index = 0; index < text.length; index++) hash = Math.imul(hash ^ text.charCodeAt(index), FNV_PRIME);
  return hash;
}

/** Members are interned first, so comparing them by identity is enough. */
function hasSameMembers(one: unknown, other: unknown): boolean {
  if (typeof one !== "object" || typeof other !== "object" || one === null || other === null) return false;
  if (Array.isArray(one) !== Array.isArray(other)) return false;
  const names = Object.keys(one);
  const otherNames = Object.keys(other);
  return (
    names.length === otherNames.length &&
    names.every(
      (name, index) => name === otherNames[index] && Object.is(Reflect.get(one, name), Reflect.get(other, name)),
    )
  );
}

/** A spread copy has the compact layout of its source, unlike an object that grows member by member. */
function mapValues<T extends object>(object: T, map: (value: unknown, name: string) => unknown): T {
  const copy = { ...object } as Record<string, unknown>;
  for (const name of Object.keys(copy)) copy[name] = map(copy[name], name);
  return copy as T;
}
