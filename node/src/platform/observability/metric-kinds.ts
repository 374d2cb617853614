/** Adds the usual kinds of metrics to a registry. */
import { Counter, Gauge, type Registry } from "prom-client";

interface Described {
  readonly name: string;
  readonly help: string;
}

/**
 * Each value of a counter with one label starts at 0, because Prometheus sees no increase in the first sample of a series.
 *
 * @param labels - the values of each label; empty if they are not known in advance
 */
export function addCounter<Label extends string = never>(
  registry: Registry,
  { name, help, labels }: Described & { readonly labels?: Readonly<Record<Label, readonly string[]>> },
): Counter<Label> {
  const known = Object.entries<readonly string[]>(labels ?? {});
  const counter = new Counter({ name, help, labelNames: known.map(([label]) => label), registers: [registry] });
  const [only, ...others] = known;
  if (only !== undefined && others.length === 0) for (const value of only[1]) counter.inc({ [only[0]]: value }, 0);
  return counter;
}

/** A gauge that is read for each scrape. It has no sample while its value is `undefined`. */
export function addReading(
  registry: Registry,
  { name, help, read }: Described & { readonly read: () => number | undefined },
): void {
  new Gauge({
    name,
    help,
    registers: [registry],
    collect() {
      const value = read();
      if (value === undefined) this.remove();
      else this.set(value);
    },
  });
}

/** The same with one label. */
export function addReadings(
  registry: Registry,
  {
    name,
    help,
    label,
    read,
  }: Described & { readonly label: string; readonly read: () => Readonly<Record<string, number>> },
): void {
  new Gauge({
    name,
    help,
    labelNames: [label],
    registers: [registry],
    collect() {
      for (const [value, count] of Object.entries(read())) this.set({ [label]: value }, count);
    },
  });
}
