/** Joins the connections of two peers. It copies the bytes of their TLS connection, which it cannot read. */
import type { Duplex } from "node:stream";
import { pipeline } from "node:stream/promises";
import Type from "typebox";
import type { ValueOf } from "../../contract/schemas/schema-fields.ts";
import { RELAY_BYTES_PER_SECOND, type RelaySetting } from "../../contract/settings/relay.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import { Throttle } from "../../platform/limits/throttle.ts";
import { TokenBuckets } from "../../platform/limits/token-buckets.ts";
import { ReverseError } from "./errors.ts";
import type { Accept, IncomingControls } from "./incoming-controls.ts";
import { REVERSE_LIMITS } from "./limits.ts";
import type { PeerStreams } from "./peer-streams.ts";

export interface RelayParts {
  readonly setting: () => RelaySetting | undefined;
  readonly controls: Pick<IncomingControls, "call" | "peers" | "setRelaying">;
  readonly streams: PeerStreams;
  readonly nameOf: (nodeId: string) => string;
  /** Called with the size of everything that is passed on. */
  readonly relayed: (bytes: number) => void;
}

export const RelayedPeerSchema = Type.Object({
  nodeId: Type.String(),
  name: Type.String(),
  connections: Type.Integer({ description: "Open relayed connections from or to the peer" }),
  sentBytes: Type.Integer({ description: "What the peer has sent through the relay since this node started" }),
});
export type RelayedPeer = ValueOf<typeof RelayedPeerSchema>;

interface Joined {
  readonly peers: readonly string[];
  readonly close: () => void;
}

export class Relay {
  readonly #parts: RelayParts;
  readonly #throttle: Throttle;
  readonly #permits = new Semaphore();
  readonly #rates = new TokenBuckets(REVERSE_LIMITS.relayRate);
  readonly #joined = new Set<Joined>();
  /** By node id of trusted peers. */
  readonly #sentBytes = new Map<string, number>();

  constructor(parts: RelayParts) {
    this.#parts = parts;
    this.#throttle = new Throttle(
      () => parts.setting()?.maxBytesPerSecond ?? RELAY_BYTES_PER_SECOND.default,
      () => performance.now(),
    );
  }

  get isEnabled(): boolean {
    return this.#parts.setting()?.enabled === true;
  }

  get connections(): number {
    return this.#joined.size;
  }

  /** The peers that can be called through this node. */
  peers(): readonly RelayedPeer[] {
    const ends = Map.groupBy(
      [...this.#joined].flatMap(({ peers }) => peers),
      (nodeId) => nodeId,
    );
    return (this.isEnabled ? this.#parts.controls.peers : []).map((nodeId) => ({
      nodeId,
      name: this.#parts.nameOf(nodeId),
      connections: ends.get(nodeId)?.length ?? 0,
      sentBytes: this.#sentBytes.get(nodeId) ?? 0,
    }));
  }

  /** Switching it off closes the relayed connections. */
  applySetting(): void {
    this.#parts.controls.setRelaying(this.isEnabled);
    if (!this.isEnabled) for (const { close } of this.#joined) close();
  }

  /** Resolves once the two are joined. @throws {ReverseError} @throws the signal's reason */
  async connect(caller: string, callee: string, accept: Accept, signal: AbortSignal): Promise<void> {
    const { controls, streams } = this.#parts;
    streams.check(caller);
    if (!this.isEnabled) throw new ReverseError("NOT_RELAYING", {});
    if (caller === callee || !streams.mayMeet(caller, callee)) throw new ReverseError("NOT_CONNECTED", {});
    const quotas = [
      { key: caller, limit: REVERSE_LIMITS.relayedPerCaller },
      { key: "", limit: REVERSE_LIMITS.relayed },
    ];
    const permit = this.#rates.take(caller) > 0 ? undefined : this.#permits.tryAcquire(quotas);
    if (permit === undefined) throw new ReverseError("TOO_MANY", { what: "relayed connections" });
    using unlessJoined = new DisposableStack();
    unlessJoined.use(permit);
    const called = streams.add(await controls.call(callee, signal, caller), caller);
    unlessJoined.defer(() => called.destroy());
    if (!this.isEnabled) throw new ReverseError("NOT_RELAYING", {});
    const calling = streams.add(accept(), caller, callee);
    unlessJoined.move();
    void this.#join([caller, calling], [callee, called]).finally(permit.release);
  }

  async #join([caller, calling]: End, [callee, called]: End): Promise<void> {
    const closing = new AbortController();
    const close = () => {
      closing.abort();
      calling.destroy();
      called.destroy();
    };
    const joined = { peers: [caller, callee], close };
    const idle = setTimeout(close, REVERSE_LIMITS.relayIdleMs).unref();
    const copy = async (sender: string, from: Duplex, to: Duplex) => {
      // The other direction closes `from`, after it has written what is left for it.
      const slowed = this.#throttle.slowed(from.iterator({ destroyOnReturn: false }), closing.signal);
      await pipeline(this.#counted(sender, slowed, idle), to).catch(() => undefined);
      to.destroy();
    };
    this.#joined.add(joined);
    await Promise.all([copy(caller, calling, called), copy(callee, called, calling)]);
    this.#joined.delete(joined);
    clearTimeout(idle);
  }

  async *#counted(sender: string, chunks: AsyncIterable<Uint8Array>, idle: NodeJS.Timeout): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      idle.refresh();
      this.#sentBytes.set(sender, (this.#sentBytes.get(sender) ?? 0) + chunk.length);
      this.#parts.relayed(chunk.length);
      yield chunk;
    }
  }
}

type End = readonly [nodeId: string, stream: Duplex];
