/** The note with the decision on a peer's request. A warning and the user's comment share the limit of the protocol. */
export const NOTE_CHARS = 500;
export const STILL_SHOWN = "Other files may still show some of its captures. ";
export const CHARS_AFTER_WARNING = NOTE_CHARS - STILL_SHOWN.length;
