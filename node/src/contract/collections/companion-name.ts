/**
 * The names of the collections that hold the files of trials. They are valid in paths and hosts, but nobody can create a
 * collection with such a name. Earlier releases keep their files as those of an undeclared collection, and hide them. Pure.
 */

export const COMPANION_PATTERN = "^trial--[0-9a-f]{16}$";
const COMPANION = new RegExp(COMPANION_PATTERN);

/** @param hex - 16 digits */
export const companionName = (hex: string): string => `trial--${hex}`;

export const isCompanionName = (name: string): boolean => COMPANION.test(name);
