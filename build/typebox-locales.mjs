/** Leaves out TypeBox's translations of its messages: 140 kB that every start would load, although only English is used. */
export function omitTypeBoxLocales() {
  return {
    name: "typebox-locales",
    load: {
      filter: { id: /\/typebox\/build\/system\/locale\/_locale\.mjs$/ },
      handler: () => 'export * from "./_config.mjs"; export * from "./en_US.mjs";',
    },
  };
}
