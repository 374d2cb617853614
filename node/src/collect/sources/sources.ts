/** The component that imports archive files from their sources. */
import { setTimeout as delay } from "node:timers/promises";
import { dataFiles } from "../../platform/config/data-files.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { SourcesParts } from "./follow-source.ts";
import { removeOtherParts } from "./part-files.ts";

export function createSources(parts: SourcesParts): Component {
  const { config, state } = parts;
  const lifetime = new AbortController();
  let following: readonly Promise<void>[] = [];
  return {
    name: "sources",
    start: async () => {
      const { sources = [], dataDir } = config;
      await removeOtherParts(dataFiles(dataDir).sourceParts, new Set(sources.map(({ name }) => name)));
      if (sources.length === 0) return;
      // Loaded lazily: most nodes have no sources, and the web client takes memory and time to load.
      const { followSource } = await import("./follow-source.ts");
      const pause = (ms: number, signal: AbortSignal) => delay(ms, undefined, { signal }).catch(() => undefined);
      following = sources.map((source) =>
        followSource(source, { ...parts, note: state.note(), pause }, lifetime.signal),
      );
    },
    stop: async () => {
      lifetime.abort(new DOMException("the node is stopping", "AbortError"));
      await Promise.all(following);
    },
  };
}
