/** Each node generates the same code for its routes and schemas. Compiling it once makes a start cheaper. */
export function shareCompiledCode(): void {
  const compiled = new Map<string, object>();
  globalThis.Function = new Proxy(Function, {
    construct: (real, sources: string[], target): object => {
      if (target !== Function) return Reflect.construct(real, sources, target) as object;
      const key = sources.join("\0");
      const result = compiled.get(key) ?? Reflect.construct(real, sources);
      compiled.set(key, result);
      return result;
    },
  });
}
