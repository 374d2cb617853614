/**
 * Compiles request and response schemas lazily, at first use. By default Fastify compiles those of all routes at
 * startup, which takes a third of the startup CPU time, and most routes are never requested.
 */
import { createRequire } from "node:module";
import type { BuildCompilerFromPool } from "@fastify/ajv-compiler";
import type { SerializerFactory } from "@fastify/fast-json-stringify-compiler";

type CompileValidator = ReturnType<BuildCompilerFromPool>;
type Validate = ReturnType<CompileValidator>;

/** The compilers are also loaded lazily. Their versions are those that Fastify depends on. */
const require = createRequire(import.meta.url);

/**
 * The schemas are built with TypeBox and need no check against the meta-schema. Compiling that, and optimizing the
 * generated code, would delay the first request to a route.
 */
const QUICK_AJV = { validateSchema: false, meta: false, code: { optimize: false } };

const buildValidator: BuildCompilerFromPool = (schemas, options) => {
  const compile = once(() => {
    const { AjvCompiler } = require("@fastify/ajv-compiler") as typeof import("@fastify/ajv-compiler");
    return AjvCompiler()(schemas, { customOptions: { ...options?.customOptions, ...QUICK_AJV } });
  });
  return (route) => {
    const compiled = once(() => compile()(route));
    const validate = (...parts: Parameters<Validate>) => {
      const isValid = compiled()(...parts);
      lazy.errors = compiled().errors ?? null;
      return isValid;
    };
    // `schemaEnv` tells Fastify that the function accepts a context, which specifies where to store a coerced value.
    const lazy = Object.assign(validate, { errors: null, schema: route, schemaEnv: {} }) as unknown as Validate;
    return lazy;
  };
};

const buildSerializer: SerializerFactory = (schemas, options) => {
  const compile = once(() => {
    const { SerializerSelector } =
      require("@fastify/fast-json-stringify-compiler") as typeof import("@fastify/fast-json-stringify-compiler");
    return SerializerSelector()(schemas, { ...options, ajv: QUICK_AJV });
  });
  return (route) => {
    const serialize = once(() => compile()(route));
    return (data) => serialize()(data);
  };
};

export const SCHEMA_COMPILERS = { buildValidator, buildSerializer };

function once<T>(make: () => T): () => T {
  let made: { readonly value: T } | undefined;
  return () => {
    made ??= { value: make() };
    return made.value;
  };
}
