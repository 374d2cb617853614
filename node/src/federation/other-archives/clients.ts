/** Keeps one client for each archive that is switched on. */
import type { Registry } from "prom-client";
import { ArchiveClient } from "./archive-client.ts";
import { ArchivePace } from "./archive-pace.ts";
import { createOtherArchiveMetrics, type OtherArchiveMetrics } from "./metrics.ts";
import type { ArchiveAddress } from "./other-archive.ts";

export interface OtherArchiveClientsParts {
  /** Read for each call, so that a change has effect at once. */
  readonly addresses: () => readonly ArchiveAddress[];
  readonly registry: Registry;
}

export class OtherArchiveClients {
  readonly metrics: OtherArchiveMetrics;
  readonly #addresses: () => readonly ArchiveAddress[];
  /** By their whole address. */
  readonly #clients = new Map<string, ArchiveClient>();
  /** By URL. Editing an entry, or adding it again, does not end a pause. */
  readonly #paces = new Map<string, ArchivePace>();

  constructor({ addresses, registry }: OtherArchiveClientsParts) {
    this.#addresses = addresses;
    this.metrics = createOtherArchiveMetrics(registry, () => this.all());
  }

  /** Those that are switched on now. */
  all(): readonly ArchiveClient[] {
    const wanted = new Map(this.#addresses().map((address) => [JSON.stringify(address), address]));
    for (const [key, client] of this.#clients) {
      if (wanted.has(key)) continue;
      this.#clients.delete(key);
      client.close().catch(() => undefined);
    }
    return [...wanted].map(([key, address]) => this.#clients.get(key) ?? this.#create(key, address));
  }

  get(id: string): ArchiveClient | undefined {
    return this.all().find(({ address }) => address.id === id);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#clients.values()].map((client) => client.close()));
  }

  #create(key: string, address: ArchiveAddress): ArchiveClient {
    const pace = this.#paces.get(address.url) ?? new ArchivePace(() => performance.timeOrigin + performance.now());
    this.#paces.set(address.url, pace);
    const client = new ArchiveClient(address, pace, this.metrics);
    this.#clients.set(key, client);
    return client;
  }
}
