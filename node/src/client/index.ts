/** `archive-operator/client`: the client of an archive, with the types of this release's operations. */
import { type Client, createClient as createUntypedClient } from "./client.ts";
import type { ClientOptions } from "./connection.ts";
import type { Effects } from "./effects.ts";
import type { Operations } from "./operations.generated.ts";

// biome-ignore lint/performance/noBarrelFile: the entry point of a package
export { ArchiveError } from "./errors.ts";
export type { ClientOptions, Effects, Operations };
export type ArchiveClient = Client<Operations>;

/** @throws {ArchiveError} `bad-options` */
export const createClient: (options: ClientOptions) => ArchiveClient = createUntypedClient;
