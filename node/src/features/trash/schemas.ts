/** The input field with which other operations delete into the trash. */
import Type from "typebox";

export const INTO_TRASH = Type.Boolean({
  description: "Hide it at once, and keep it in the trash for 30 days. Default: erase it at once, also from the trash",
});
