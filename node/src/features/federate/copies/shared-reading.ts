/** Lets the sources of problems, or the metrics of one scrape, share a reading. It lasts until the next microtask. */
export function sharedReading<T extends object>(read: () => T): () => T {
  let reading: T | undefined;
  return () => {
    if (reading === undefined) {
      reading = read();
      queueMicrotask(() => {
        reading = undefined;
      });
    }
    return reading;
  };
}
