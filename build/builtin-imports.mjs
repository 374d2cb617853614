/**
 * Replaces imports of built-in modules by calls that return them. For an import, Node reads every property of the module, and some of
 * them load large parts of Node that are not needed: `node:http` loads a client of 500 KB.
 */
const IMPORT = /^import (?:([\w$]+)(?:, )?)?(?:\* as ([\w$]+)|(\{.*\}))? ?from "(node:[\w/]+)";$/gm;

export function loadBuiltinsQuickly() {
  return {
    name: "builtin-imports",
    renderChunk: (source) => ({
      code: source.replaceAll(IMPORT, (_, whole, namespace, names, module) =>
        [whole, namespace, names?.replaceAll(" as ", ": ")]
          .filter((name) => name !== undefined)
          .map((name) => `const ${name} = process.getBuiltinModule("${module}");`)
          .join(" "),
      ),
      map: null,
    }),
  };
}
