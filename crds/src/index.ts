/** The API contract: kinds, conditions, labels. Imports nothing else of this project. */

export * from "./archive-collection.ts";
export { RESERVED_COLLECTION_NAMES } from "./archive-node/collection.ts";
export { type ArchiveDefaults, ArchiveDefaultsSchema, type DefaultName } from "./archive-node/defaults.ts";
export * from "./archive-node/pod-layout.ts";
export { ROLLOUT_STATES } from "./archive-node/rollout.ts";
export * from "./archive-node.ts";
export * from "./conditions/archive-collection.ts";
export * from "./conditions/crawl.ts";
export * from "./conditions/federation-group.ts";
export * from "./conditions/phrases.ts";
export { isPresentOnlyIfTrue, needsNoStep } from "./conditions/shared.ts";
export * from "./conditions.ts";
export * from "./crawl.ts";
export * from "./errors.ts";
export * from "./federation-group.ts";
export * from "./federation-peer.ts";
export * from "./kind.ts";
export * from "./kinds.ts";
export * from "./labels.ts";
export * from "./machines.ts";
export { customResourceDefinition } from "./manifest.ts";
export * from "./parse.ts";
export { isCron } from "./schema/meaning.ts";
export * from "./spec-problem.ts";
export * from "./sync-policy.ts";
