/**
 * Finds fields of child objects that another program changes back each time the operator sets them. After a few rounds
 * the field is left to that program, and the status reports it, because two programs that undo each other's changes
 * only load the API server. Security settings are still reverted, but less often.
 */
import { FIELD_MANAGERS } from "@archivestream/crds";
import type { Clock } from "@archivestream/kube-runtime/client/clock.ts";
import {
  apiVersionOf,
  type KubeObject,
  keyOf,
  keyText,
  type ObjectKey,
} from "@archivestream/kube-runtime/client/objects.ts";
import { isOwnedBy } from "../../../cluster/ownership.ts";
import { resourceOf } from "../../../cluster/resource-types.ts";

/** After this many rounds a field is left to the other program. A person experimenting changes a field fewer times. */
const ROUNDS = 5;
/**
 * Rounds further apart than this are not counted together. A field left to another program is retried after this time.
 */
export const CONTEST_RETRY_MS = 10 * 60_000;

/** Kinds that control who may connect and whom the archive trusts. Reverting them restarts no pod. */
const SECURITY_KINDS: ReadonlySet<string> = new Set(["NetworkPolicy", "Secret"]);
/** Interval at which a security setting is reverted after the first rounds. */
const SECURITY_RETRY_MS = 10_000;

const SWEEP_ABOVE = 1_000;

interface Round {
  readonly count: number;
  /** When the field was last reverted or retried. */
  readonly writtenMs: number;
}

interface YieldedField {
  readonly object: KubeObject;
  readonly field: string;
}

export interface ContestedField {
  /** Who keeps changing which field. */
  readonly what: string;
  /** The operator reverts the field each time and does not leave it to the other program. */
  readonly isSecuritySetting: boolean;
  /** When to retry or recheck. */
  readonly retryMs: number;
}

export interface ContestedFieldsDeps {
  readonly clock: Clock;
  /** The live object, with its `managedFields`. */
  readonly read: (object: KubeObject, signal: AbortSignal) => Promise<KubeObject | undefined>;
}

export class ContestedFields {
  readonly #deps: ContestedFieldsDeps;
  /** By object and field. */
  readonly #rounds = new Map<string, Round>();
  /** Fields currently left to other programs, by object. */
  readonly #yielded = new Map<string, YieldedField>();

  constructor(deps: ContestedFieldsDeps) {
    this.#deps = deps;
  }

  /**
   * Called when another manager changed a field that the operator had set.
   * @returns whether to leave the field as it is
   */
  shouldYield(object: KubeObject, field: string): boolean {
    const nowMs = this.#deps.clock.monotonicMs();
    const id = idOf(object);
    const known = this.#rounds.get(`${id} ${field}`);
    const sinceMs = nowMs - (known?.writtenMs ?? -Infinity);
    if (known !== undefined && known.count >= ROUNDS && sinceMs < retryMsOf(object)) {
      this.#yielded.set(id, { object, field });
      return true;
    }
    // After a long pause the field is set once more. If it is changed again, the operator yields immediately.
    const before = known === undefined || sinceMs > 2 * CONTEST_RETRY_MS ? 0 : known.count;
    this.#sweep(nowMs);
    this.#rounds.set(`${id} ${field}`, { count: before + 1, writtenMs: nowMs });
    return false;
  }

  /** The object is in the desired state. A security setting stays contested until it has long been unchanged. */
  settled(object: KubeObject): void {
    const id = idOf(object);
    const field = this.#yielded.get(id)?.field;
    const writtenMs = this.#rounds.get(`${id} ${field}`)?.writtenMs ?? -Infinity;
    if (SECURITY_KINDS.has(object.kind) && this.#deps.clock.monotonicMs() - writtenMs < CONTEST_RETRY_MS) return;
    this.#yielded.delete(id);
  }

  /** The contested fields of a node's children, security settings first. */
  async of(owner: ObjectKey & { readonly uid: string }, signal: AbortSignal): Promise<readonly ContestedField[]> {
    const ours = [...this.#yielded.values()].filter(({ object }) => isOwnedBy(object.metadata, owner.uid));
    const found = await Promise.all(
      ours.map(async ({ object, field }) => {
        const live = await this.#deps.read(object, signal);
        // A child that the spec no longer needs is never applied again, so it would never settle.
        if (live === undefined) this.#yielded.delete(idOf(object));
        const manager = changedBy(live, field, FIELD_MANAGERS.node) ?? "another program";
        const what = `${manager} keeps changing ${field} of ${object.kind} ${object.metadata.name}`;
        return live === undefined
          ? []
          : [{ what, isSecuritySetting: SECURITY_KINDS.has(object.kind), retryMs: retryMsOf(object) }];
      }),
    );
    return found.flat().sort((a, b) => Number(b.isSecuritySetting) - Number(a.isSecuritySetting));
  }

  /** Removes old entries, because objects are created and deleted all the time. */
  #sweep(nowMs: number): void {
    if (this.#rounds.size < SWEEP_ABOVE) return;
    for (const [id, { writtenMs }] of this.#rounds)
      if (nowMs - writtenMs > 2 * CONTEST_RETRY_MS) this.#rounds.delete(id);
    for (const [id, { object, field }] of this.#yielded)
      if (!this.#rounds.has(`${idOf(object)} ${field}`)) this.#yielded.delete(id);
  }
}

function retryMsOf({ kind }: KubeObject): number {
  return SECURITY_KINDS.has(kind) ? SECURITY_RETRY_MS : CONTEST_RETRY_MS;
}

function idOf(object: KubeObject): string {
  const resource = resourceOf(object.kind);
  return `${apiVersionOf(resource)}/${resource.kind}/${keyText(keyOf(object))}`;
}

interface ManagedFields {
  readonly manager?: string;
  readonly time?: string;
  readonly fieldsV1?: Fields;
}

interface Fields {
  readonly [name: string]: Fields;
}

/**
 * @param field - such as `spec.replicas` or `spec.ports[0].port`
 * @param ownManager - our own manager name, which is never returned
 * @returns undefined when no other manager owns the field
 */
export function changedBy(object: KubeObject | undefined, field: string, ownManager: string): string | undefined {
  const managers = (object?.metadata.managedFields ?? []) as readonly ManagedFields[];
  return managers
    .filter(({ manager, fieldsV1 = {} }) => manager !== ownManager && holds(fieldsV1, field))
    .sort((a, b) => ((a.time ?? "") < (b.time ?? "") ? 1 : -1))[0]?.manager;
}

/** Field names may contain dots, so the longest match is tried. List items have keys that do not appear in the path. */
function holds(fields: Fields, path: string): boolean {
  if (path === "" || path.startsWith("[")) return true;
  return Object.entries(fields).some(([key, below]) => {
    const name = key.slice("f:".length);
    if (!key.startsWith("f:") || !path.startsWith(name)) return false;
    const rest = path.slice(name.length);
    return rest === "" || rest.startsWith("[") || (rest.startsWith(".") && holds(below, rest.slice(1)));
  });
}
